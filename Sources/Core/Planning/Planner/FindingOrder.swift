import ClusterModel
import PlanModel

extension Finding {
    /// Whether both findings report the same problem, even if the numbers in their messages differ. Two warnings about
    /// the same pod are duplicates even if they name different nodes.
    func isDuplicate(of other: Finding) -> Bool {
        guard rule == other.rule, severity == other.severity, pod == other.pod, budget == other.budget else {
            return false
        }
        if Rule.machineRules.contains(rule) { return node == other.node && problem == other.problem }
        // Compare the messages too. A Kubernetes release might reject several arguments on one node, and each argument
        // needs its own finding.
        if fact != nil || other.fact != nil { return (fact, node, message) == (other.fact, other.node, other.message) }
        if severity != .obstacle, pod != nil { return true }
        return node == other.node && (pod != nil || node != nil || budget != nil || message == other.message)
    }
}

extension [Finding] {
    /// The findings sorted by severity, rule, node and pod.
    var inReadingOrder: [Finding] {
        let severities = Dictionary(uniqueKeysWithValues: zip(Finding.Severity.allCases, 0...))
        let rules = Dictionary(uniqueKeysWithValues: zip(Finding.Rule.allCases, 0...))
        func key(_ finding: Finding) -> (Int, Int, String, String, String, String) {
            (
                severities[finding.severity] ?? 0, rules[finding.rule] ?? 0, finding.node ?? "",
                finding.pod?.description ?? "", finding.budget?.description ?? "", finding.message
            )
        }
        return map { (key($0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
}
