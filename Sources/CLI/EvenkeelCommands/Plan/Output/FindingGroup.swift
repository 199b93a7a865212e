import ClusterModel
import Planning

/// Findings that are one story for a person: the same is wrong, and the same mends it.
struct FindingGroup {
    private(set) var findings: [Finding]

    var first: Finding { findings[0] }

    /// In the order in which they are told.
    static func all(_ findings: [Finding], by cause: (Finding) -> GroupingKey) -> [FindingGroup] {
        var indexByKey: [GroupingKey: Int] = [:]
        var groups: [FindingGroup] = []
        for finding in findings {
            let cause = cause(finding)
            if let index = indexByKey[cause] {
                groups[index].findings.append(finding)
            } else {
                indexByKey[cause] = groups.count
                groups.append(FindingGroup(findings: [finding]))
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

    /// What it is about, each once.
    var subjects: [String] {
        var seen: Set<String> = []
        return names.filter { seen.insert($0).inserted }
    }

    /// The same with how long each is down, if that is known: `shop/db for 2 min to 13 min`.
    func timedSubjects(_ style: TextLayoutOptions) -> [String] {
        var seen: Set<String> = []
        return zip(findings, names).filter { seen.insert($1).inserted }.map { finding, name in
            finding.outage.map { "\(name) \(style.localize($0))" } ?? name
        }
    }

    /// What each finding is about. Where all name the same workload, its pods are told apart.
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

    /// Every subject with the nodes that it concerns: `shop/debug-ben on w-2`, `shop/web on 190 nodes`.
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

    /// One of them in its own words; several in those of their rule.
    func headline(in terms: OrchestratorWording) -> LocalizableMessage {
        let count = subjects.count
        let others = count - 1
        if others == 0 { return first.problem }
        if usesFirstMessage {
            return "\(first.problem); the same is true for \(others, "other node")"
        }
        // A name may be that of a workload, which a waiver would name.
        return commonHeadline.text(commonHeadline.countsPods ? max(count, podCount) : count, in: terms)
    }

    /// Versions can be wrong in many ways, which one headline cannot tell.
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

    /// Those for which the same is true, with the same numbers, in the order in which they are told.
    var byReason: [FindingGroup] {
        Self.all(findings) { GroupingKey(rule: $0.rule, severity: $0.severity, subject: $0.reason) }
    }

    /// Whether the headline leaves open what is wrong with each of them, and what a fix is about.
    var hasReasons: Bool {
        subjects.count > 1 && !usesFirstMessage && !FindingHeadline.selfExplanatoryRules.contains(first.rule)
    }

    /// The findings after the first.
    var others: FindingGroup { FindingGroup(findings: Array(findings.dropFirst())) }

    /// What mends all of them.
    var fix: LocalizableMessage { subjects.count == 1 ? first.advice : first.genericFix }
}

extension Finding {
    /// What people would call it by: what they would waive, scale, or look at.
    var name: String {
        // A waiver may name a fact of a release, but the finding is about its node.
        if fact != nil, let node { return node }
        return subject ?? workload.map { "\($0.namespace)/\($0.name)" } ?? budget.map { "\($0)" } ?? pod.map { "\($0)" }
            ?? node
            ?? message
    }

    /// The pod, where the message names it.
    fileprivate var mentionedPod: String? {
        guard let pod = pod.map({ "\($0)" }), problem.mentions(pod) else { return nil }
        return pod
    }

    /// What is wrong, and what mends it, in words that are the same for every node to which it applies.
    var genericMessage: LocalizableMessage { node.map { problem.replacing($0, with: "NODE") } ?? problem }
    var genericFix: LocalizableMessage { node.map { advice.replacing($0, with: "NODE") } ?? advice }

    /// What is wrong, without whom it is about.
    fileprivate var reason: LocalizableMessage {
        pod.map { genericMessage.replacing("\($0)", with: "NODE") } ?? genericMessage
    }

    /// Somebody has answered for what would keep its node in service.
    var isWaived: Bool { severity != .obstacle && subject != nil && rule.isWaivable }
}
