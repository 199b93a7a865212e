import ClusterModel
import Planning

/// Findings that are shown together, because they have the same problem and the same advice on how to solve it.
struct FindingsWithSameCause {
    private(set) var findings: [Finding]

    var first: Finding { findings[0] }

    /// Groups the findings by `cause`. The groups keep the order of their first findings.
    static func all(_ findings: [Finding], by cause: (Finding) -> GroupingKey) -> [FindingsWithSameCause] {
        var indexByKey: [GroupingKey: Int] = [:]
        var groups: [FindingsWithSameCause] = []
        for finding in findings {
            let cause = cause(finding)
            if let index = indexByKey[cause] {
                groups[index].findings.append(finding)
            } else {
                indexByKey[cause] = groups.count
                groups.append(FindingsWithSameCause(findings: [finding]))
            }
        }
        return groups
    }

    struct GroupingKey: Hashable {
        var rule: Finding.Rule
        var severity: Finding.Severity
        var fix: LocalizableMessage = ""
        var subject: LocalizableMessage = ""
    }

    var nodes: Set<String> { Set(findings.compactMap(\.node)) }

    /// The names of the objects that the findings are about, without duplicates.
    var subjects: [String] {
        var seen: Set<String> = []
        return names.filter { seen.insert($0).inserted }
    }

    /// Returns the names of the affected objects, each with its downtime if that is known: `shop/db for 2 min to 13
    /// min`.
    func timedSubjects(_ style: TextLayoutOptions) -> [String] {
        var seen: Set<String> = []
        return zip(findings, names).filter { seen.insert($1).inserted }.map { finding, name in
            finding.outage.map { "\(name) \(style.localize($0))" } ?? name
        }
    }

    /// The name of the affected object, for each finding. If all findings name the same workload, the pod names are
    /// used instead.
    private var names: [String] {
        let own = findings.map(\.name)
        guard let name = own.first, commonHeadline.countsPods, own.allSatisfy({ $0 == name }) else { return own }
        let pods = findings.compactMap(\.mentionedPod)
        return pods.count == own.count ? pods : own
    }

    private var commonHeadline: FindingHeadline {
        if first.outage != nil { return .outage }
        return first.leavesData ? .dataLeftBehind : FindingHeadline.of(first.rule, first.severity)
    }

    /// Returns each affected object with its nodes: `shop/debug-ben on w-2`, `shop/web on 190 nodes`.
    func subjectsWithNodes(namingEachNode: Bool) -> [String] {
        var nodes: [String: Set<String>] = [:]
        for (finding, name) in zip(findings, names) {
            guard let node = finding.node, node != name else { continue }
            nodes[name, default: []].insert(node)
        }
        return subjects.map { name in
            guard let nodes = nodes[name] else { return name }
            if nodes.count > 2, !namingEachNode { return "\(name) on \(nodes.count) nodes" }
            return "\(name) on \(nodes.sorted().joined(separator: nodes.count == 2 ? " and " : ", "))"
        }
    }

    /// Returns the headline for this group of findings. For one affected object, the headline is the finding's own
    /// message. For several objects, it is the general text for this kind of finding.
    func headline(in terms: OrchestratorWording) -> LocalizableMessage {
        let count = subjects.count
        let others = count - 1
        if others == 0 { return first.problem }
        if usesFirstMessage {
            return "\(first.problem); the same is true for \(others, "other node")"
        }
        // Some headlines state a number of pods. One finding may name a whole workload with several pods, because users
        // accept findings by workload name. So count the pods, and not only the named objects.
        return commonHeadline.text(commonHeadline.countsPods ? max(count, podCount) : count, in: terms)
    }

    /// True if the group's headline is simply the message of its first finding. This applies to findings about
    /// Kubernetes versions. They differ too much to share a general headline.
    var usesFirstMessage: Bool {
        first.rule == .versionSkew || first.rule == .versionNote && first.severity == .warning
    }

    private var podCount: Int {
        var counts: [PodID: Int] = [:]
        for finding in findings {
            if let pod = finding.pod { counts[pod] = max(finding.pods, counts[pod] ?? 0) }
        }
        return counts.values.reduce(0, +)
    }

    /// The findings, split into subgroups whose messages are identical apart from the node and pod names. The original
    /// order is kept.
    var byReason: [FindingsWithSameCause] {
        Self.all(findings) { GroupingKey(rule: $0.rule, severity: $0.severity, subject: $0.reason) }
    }

    /// True if the output must list a separate reason for each affected object. This is needed when the group's
    /// headline alone does not explain the problem and its solution.
    var hasReasons: Bool {
        subjects.count > 1 && !usesFirstMessage && !FindingHeadline.selfExplanatoryRules.contains(first.rule)
    }

    /// This group without its first finding.
    var others: FindingsWithSameCause { FindingsWithSameCause(findings: Array(findings.dropFirst())) }

    /// The advice on how to solve the problem, worded so that it applies to all findings of the group.
    var fix: LocalizableMessage { subjects.count == 1 ? first.advice : first.genericFix }
}

extension Finding {
    /// The name of the object that the finding is about. The user needs this name to inspect or scale the object, or to
    /// accept the finding with `--waive`.
    var name: String {
        // If the property `fact` is set, the finding is about a change in a Kubernetes release. The property `subject`
        // may then name that change instead of a cluster object. So return the name of the affected node.
        if fact != nil, let node { return node }
        return subject ?? workload.map { "\($0.namespace)/\($0.name)" } ?? budget.map { "\($0)" } ?? pod.map { "\($0)" }
            ?? node
            ?? message
    }

    /// The name of the finding's pod. Nil unless the finding's message mentions that pod.
    fileprivate var mentionedPod: String? {
        guard let pod = pod.map({ "\($0)" }), problem.mentions(pod) else { return nil }
        return pod
    }

    /// The finding's message, with the node's name replaced by `NODE`. Findings with the same problem on different
    /// nodes then have the same text.
    var genericMessage: LocalizableMessage { node.map { problem.replacing($0, with: "NODE") } ?? problem }
    var genericFix: LocalizableMessage { node.map { advice.replacing($0, with: "NODE") } ?? advice }

    /// The finding's message, with the names of its node and its pod replaced by a placeholder.
    fileprivate var reason: LocalizableMessage {
        pod.map { genericMessage.replacing("\($0)", with: "NODE") } ?? genericMessage
    }

    /// True if the user has accepted this finding, with `--waive` or in the settings. Otherwise the finding would block
    /// the maintenance of its node.
    var isWaived: Bool { severity != .obstacle && subject != nil && rule.isWaivable }
}
