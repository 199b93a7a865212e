package import ClusterModel
package import Planning

/// What a drain would do, pod by pod, and why.
package struct DrainForecast: Encodable, Sendable {
    enum PodOutcome: String, Encodable, Sendable {
        /// Is not touched.
        case stays
        case evicted
        /// Past its budgets, as a waiver has it.
        case deleted
        /// Nobody makes it again, as a waiver has it.
        case lost
        /// Has no other place and comes back with its node.
        case waits
        case blocked
        /// Nothing leaves while other pods are blocked.
        case held
    }

    struct PodEntry: Encodable, Sendable {
        var pod: String
        var fate: PodOutcome
        /// A node where it fits.
        var to: String?
        var why: String
        var fix: String?
    }

    struct FindingEntry: Encodable, Sendable {
        var rule: String
        var severity: String
        var pod: String?
        var budget: String?
        var message: String
        var fix: String
    }

    var apiVersion = "evenkeel/v1"
    var kind = "DrainForecast"
    var node: String
    var cordon: String
    var rounds: Int
    var pods: [PodEntry]
    var findings: [FindingEntry]
    /// What the readers call things.
    private let terms: OrchestratorWording

    private enum CodingKeys: CodingKey {
        case apiVersion, kind, node, cordon, rounds, pods, findings
    }

    /// Something stands against the drain.
    package var isBlocked: Bool { findings.contains { $0.severity == Finding.Severity.obstacle.rawValue } }

    /// - Parameter cluster: as it is; the plan was made with the node open to the scheduler.
    package init(_ plan: Plan, for node: String, in cluster: Cluster) {
        self.node = node
        terms = cluster.terms
        let seen = cluster.node(node)
        let owner = seen?.cordonOwner.map { " by \($0)" } ?? ""
        cordon = seen?.unschedulable == true ? "is \(terms.closed)\(owner), and stays so" : "is \(terms.closed) first"
        rounds = plan.waves.first?.rounds ?? 0
        let judge = PodOutcomePredictor(plan, node, cluster)
        pods = cluster.pods(on: node).sorted { $0.id < $1.id }.map { judge.entry(for: $0) }
        findings = plan.findings.map { finding in
            FindingEntry(
                rule: finding.rule.rawValue,
                severity: finding.severity.rawValue,
                pod: finding.pod.map { "\($0)" },
                budget: finding.budget.map { "\($0)" },
                message: finding.message,
                fix: finding.fix
            )
        }
    }
}

/// Says of one pod what would happen.
private struct PodOutcomePredictor {
    private let plan: Plan
    private let node: String
    private let cluster: Cluster
    private let places: [PodID: String]

    init(_ plan: Plan, _ node: String, _ cluster: Cluster) {
        self.plan = plan
        self.node = node
        self.cluster = cluster
        let moves = plan.waves.flatMap(\.moves).map { ($0.pod, $0.to) }
        places = Dictionary(moves, uniquingKeysWith: { first, _ in first })
    }

    func entry(for pod: Pod) -> DrainForecast.PodEntry {
        if let reason = reasonToStay(pod) { return entry(pod, .stays, reason) }
        if let place = places[pod.id] { return move(pod, to: place) }
        if let finding = obstacle(to: pod) { return entry(pod, .blocked, finding.message, fix: finding.fix) }
        if pod.role == .leavesWithNode, plan.obstacles.isEmpty {
            let outcome =
                pod.isAttachedDisk
                ? "KubeVirt attaches its disk again where the virtual machine goes"
                : "its operator makes it again right here, once \(node) is uncordoned"
            return entry(pod, .evicted, outcome)
        }
        return entry(pod, .held, "nothing leaves while other \(cluster.terms.pod)s are blocked")
    }

    private func reasonToStay(_ pod: Pod) -> String? {
        if pod.isDaemon {
            return pod.isGuard ? "OpenShift would make it again right here" : "\(cluster.terms.everywhere)"
        }
        if pod.isMirror { return "the kubelet runs it from a file" }
        if pod.isFinished { return "has ended: nothing of it runs" }
        let isStuck = plan.obstacles.contains { $0.pod == pod.id }
        return pod.terminating && !isStuck ? "is already terminating" : nil
    }

    private func move(_ pod: Pod, to place: String) -> DrainForecast.PodEntry {
        if place == node {
            return pod.owner == nil
                ? entry(pod, .lost, "nobody makes it again (waived)")
                : entry(pod, .waits, "has no other place, and \(returning(pod))")
        }
        let budgets = cluster.budgets(of: pod)
        if let waiver = waiver(for: pod, under: budgets) {
            return entry(
                pod,
                .deleted,
                "past its budget: \(waiver.rule.rawValue) is waived: \(waiver.reason)",
                to: place
            )
        }
        let why = budgets.first.map { reason($0, lets: pod) } ?? "no \(cluster.terms.budget)"
        return entry(pod, .evicted, why + (pod.toleratesCordon ? "; may come back here" : ""), to: place)
    }

    private func returning(_ pod: Pod) -> String {
        pod.toleratesCordon ? "comes back at once, as it tolerates a cordon" : "is away until \(node) is uncordoned"
    }

    /// Why the budget is no obstacle, also where it allows nothing as it stands.
    private func reason(_ budget: DisruptionBudget, lets pod: Pod) -> String {
        guard let allowed = budget.status?.disruptionsAllowed else {
            return "within \(cluster.terms.limit) \(budget.id)"
        }
        if allowed > 0 { return "within budget \(budget.id), which allows \(allowed) now" }
        if let keeper = budget.keeper {
            return "budget \(budget.id) belongs to \(keeper.name), which \(keeper.deed)"
        }
        if pod.ready { return "once budget \(budget.id) allows it" }
        return "is not ready: budget \(budget.id) lets such a \(cluster.terms.pod) go"
    }

    private func waiver(for pod: Pod, under budgets: [DisruptionBudget]) -> Waiver? {
        let rules: Set<Finding.Rule> = [
            .impossibleBudget, .spentBudget, .unhealthyPods, .uncountedBudget, .twoBudgets,
        ]
        let subjects = ["\(pod.id)"] + budgets.map { "\($0.id)" }
        return plan.policy.waivers.first {
            rules.contains($0.rule) && subjects.contains($0.subject) && plan.createdAt < $0.expires
        }
    }

    private func obstacle(to pod: Pod) -> Finding? {
        let budgets = Set(cluster.budgets(of: pod).map(\.id))
        return plan.obstacles.first { $0.pod == pod.id }
            ?? plan.obstacles.first { finding in finding.budget.map(budgets.contains) ?? false }
            ?? plan.obstacles.first { $0.pod == nil && $0.budget == nil }
    }

    private func entry(
        _ pod: Pod,
        _ fate: DrainForecast.PodOutcome,
        _ why: String,
        to place: String? = nil,
        fix: String? = nil
    ) -> DrainForecast.PodEntry {
        DrainForecast.PodEntry(pod: "\(pod.id)", fate: fate, to: place, why: why, fix: fix)
    }
}

extension DrainForecast {
    /// A table for people, and what it comes to.
    package var text: String {
        var table = TextTable([.left(terms.pod.uppercased()), .left("WOULD BE"), .left("TO"), .left("WHY")])
        for pod in pods {
            // A waiver needs the name of the finding.
            let finding = pod.fate == .blocked ? findings.first { $0.message == pod.why } : nil
            let why = pod.why + (finding.map { " [\($0.rule)]" } ?? "")
            table.add([pod.pod, terms.own(pod.fate.word), pod.to ?? "-", why].map { TextTable.Cell($0) })
        }
        let rows = pods.isEmpty ? "No \(terms.pod) runs here." : String(table.render(color: false).dropLast())
        let fixes = pods.compactMap(\.fix) + findings.filter { $0.severity == "obstacle" }.map(\.fix)
        let unique = fixes.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        let advice = unique.isEmpty ? [] : ["To do first\n" + unique.map { "  \($0)" }.joined(separator: "\n")]
        return (["\(node) \(cordon)", rows] + advice + [verdict]).joined(separator: "\n\n")
    }

    private var verdict: String {
        let moving = pods.count { [.evicted, .deleted, .lost, .waits].contains($0.fate) }
        let blocked = pods.count { $0.fate == .blocked }
        if blocked > 0 { return "Nothing would be done: \(blocked) of \(pods.count) \(terms.pod)s cannot leave." }
        if findings.contains(where: { $0.severity == "obstacle" }) { return "Nothing would be done." }
        // Pods that wait for this node have no replacements until it is back.
        let isReplaced = pods.contains { [.evicted, .deleted].contains($0.fate) }
        let rounds =
            rounds > 1 && isReplaced ? " in \(rounds) rounds, each awaiting the replacements of the one before" : ""
        return "\(moving) of \(pods.count) \(terms.pod)s would leave\(rounds). Nothing was changed."
    }
}

extension DrainForecast.PodOutcome {
    fileprivate var word: String {
        switch self {
        case .stays: "left alone"
        case .evicted: "evicted"
        case .deleted: "DELETED"
        case .lost: "LOST"
        case .waits: "evicted, and wait"
        case .blocked: "BLOCKED"
        case .held: "held"
        }
    }
}
