import ClusterModel
import PlanModel
import Reporting

/// Renders the findings that block nodes. Each cause appears once, with the affected objects and advice.
struct DrainObstacleRenderer {
    /// The causes in the order of the screen.
    let causes: [BlockingCause]
    /// Nil unless several fixes together free more nodes for each fix than any single one.
    private let jointFix: JointFix?
    private let terms: PlatformSpecificTerminology
    /// The control-plane nodes whose upgrade is blocked. Other nodes must be upgraded after them, and so are blocked
    /// too.
    private let blockedControlPlaneNodes: Set<String>

    /// The maximum number of causes to show without `--verbose`.
    private static let maxCauses = 12
    /// The maximum number of lines that list the affected objects of one cause.
    private static let maxNameLines = 4
    /// The maximum number of detailed messages under one group of findings.
    private static let maxReasons = 3

    /// Creates the renderer for a plan's findings.
    ///
    /// - Parameter terms: the words that the orchestrator uses for pods and PDBs, such as "task" in Swarm.
    init(_ findings: [Finding], _ terms: PlatformSpecificTerminology = PlatformSpecificTerminology()) {
        self.terms = terms
        let groups = FindingsWithSameCause.all(findings.filter { $0.severity == .obstacle }) { finding in
            FindingsWithSameCause.GroupingKey(
                rule: finding.rule,
                severity: finding.severity,
                fix: finding.genericFix,
                subject: Self.groupingKey(of: finding)
            )
        }
        blockedControlPlaneNodes = Set(findings.flatMap(\.blockingControlPlaneNodes))
        let reasons = Self.blockingGroupsByNode(in: groups)
        let all = groups.enumerated().map { index, cause in
            let blocked = reasons.filter { $0.value.contains(index) }
            let freed = blocked.filter { $0.value.count == 1 }.keys.sorted()
            return BlockingCause(group: cause, blocked: cause.nodes.union(blocked.keys), freed: freed, index: index)
        }
        causes = all.sorted { $0.rank.lexicographicallyPrecedes($1.rank) }
        jointFix = JointFix(causesByNode: reasons, betterThan: all.map(\.freed.count).max() ?? 0)
    }

    /// Maps each node to the indices of the `groups` that block it. If a node waits for a control-plane node, that
    /// node's groups block it too.
    private static func blockingGroupsByNode(in groups: [FindingsWithSameCause]) -> [String: Set<Int>] {
        var own: [String: Set<Int>] = [:]
        for (index, group) in groups.enumerated() {
            for finding in group.findings where finding.blockingControlPlaneNodes.isEmpty {
                if let node = finding.node { own[node, default: []].insert(index) }
            }
        }
        var all = own
        for finding in groups.flatMap(\.findings) {
            guard let node = finding.node else { continue }
            for other in finding.blockingControlPlaneNodes { all[node, default: []].formUnion(own[other] ?? []) }
        }
        return all
    }

    /// One cause that blocks nodes, with its findings. `freed` lists the nodes that nothing else blocks.
    struct BlockingCause {
        var group: FindingsWithSameCause
        /// The blocked nodes, including those that only wait for another blocked node.
        var blocked: Set<String>
        var freed: [String]
        var index: Int

        /// The sort key: the cause whose fix unblocks the most nodes comes first. "Control plane must be upgraded
        /// first" comes last.
        var rank: [Int] {
            [group.first.rule == .controlPlaneFirst ? 1 : 0, -freed.count, -blocked.count, index]
        }
    }

    /// Renders the advice that unblocks the most nodes, and lists those nodes.
    func bestFixLines(_ style: TextLayoutOptions) -> [String] {
        if let jointFix {
            let fixes = causes.filter { jointFix.causes.contains($0.index) }.flatMap { fixLines(of: $0.group, style) }
            let start = "Together, these fixes unblock \(jointFix.freed.count.counted("node")): "
            return fixes + TextWrapper.list(jointFix.freed, width: style.width, indent: start, maxLines: 1)
        }
        guard let cause = causes.first else { return [] }
        let fix = fixLines(of: cause.group, style)
        if cause.group.nodes.isEmpty { return fix }
        let nodes = cause.freed.isEmpty ? cause.blocked.sorted() : cause.freed
        let start =
            cause.freed.isEmpty
            ? "More fixes are needed to unblock these nodes: " : "That unblocks \(nodes.count.counted("node")): "
        return fix + TextWrapper.list(nodes, width: style.width, indent: start, maxLines: 1)
    }

    /// Renders a fix with what it is about, so that it can be read without the list of causes.
    private func fixLines(of group: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        FixAdviceRenderer(group.fix, style).lines(style, label: "Fix \(title(of: group))")
    }

    private func title(of group: FindingsWithSameCause) -> String {
        let rule = "[\(group.first.rule.rawValue)]"
        // A finding about no object has its message as its name.
        return group.first.name == group.first.message ? rule : "\(LocalizableMessage(firstOf: group.subjects)) \(rule)"
    }

    /// All findings about one PDB get the same key, so that the output shows how many nodes the PDB blocks.
    private static func groupingKey(of finding: Finding) -> LocalizableMessage {
        if Finding.Rule.machineRules.contains(finding.rule) { return finding.problem }
        if finding.budget != nil || Self.budgetRules.contains(finding.rule) { return "\(finding.name)" }
        return finding.node == nil || finding.name == finding.node ? finding.genericMessage : ""
    }

    /// The kinds of findings about a PDB, or about Evenkeel's own eviction limit for workloads without a PDB.
    private static let budgetRules: Set<Finding.Rule> = [.impossibleBudget, .exhaustedBudget, .unhealthyPods]

    func lines(_ style: TextLayoutOptions) -> [String] {
        if causes.isEmpty { return [] }
        let blocked = causes.reduce(into: Set<String>()) { $0.formUnion($1.group.nodes) }
        let columns = blocked.count > 1 && causes.count > 1 ? "  BLOCKS  NODES FREED" : ""
        let width = style.textWidth - columns.count
        // Normally at most `maxCauses` causes are shown. Problems found on the nodes' machines are always shown, so
        // that the user can solve them all at once.
        let shown = causes.enumerated().filter { style.isVerbose || $0 < Self.maxCauses || $1.group.isAboutMachines }
            .map(
                \.element
            )
        var lines = [padded("FIX THIS, highest impact first", to: width, columns)]
        for cause in shown {
            let (cause, blocks, freed) = (cause.group, cause.blocked, cause.freed.count)
            let heads = TextWrapper.lines(
                "\(cause.headline(in: terms)) [\(cause.tag)]",
                width: width,
                rest: "    "
            )
            let numbers = columns.isEmpty ? "" : rightAligned(blocks.count, 8) + rightAligned(freed, 13)
            let head = TextStyle.bold.apply(to: heads[0], color: style.usesColor)
            lines.append(head + padded(heads[0], to: width, numbers).dropFirst(heads[0].count))
            lines += heads.dropFirst()
            lines += details(of: cause, blocking: blocks, style)
        }
        if causes.count > shown.count {
            lines.append("and \(causes.count - shown.count) more (--verbose lists all causes)")
        }
        if let jointFix {
            let titles = causes.filter { jointFix.causes.contains($0.index) }.map { title(of: $0.group) }
            let text =
                "Fix these together to unblock \(jointFix.freed.count.counted("node")): \(titles.joined(separator: "; "))"
            lines += TextWrapper.lines(text, width: style.textWidth, rest: "    ")
        }
        return lines + waiverHint() + harmfulWaiverLines(style)
    }

    private func harmfulWaiverLines(_ style: TextLayoutOptions) -> [String] {
        let names = Set(causes.flatMap(\.group.findings).filter(\.waiverLosesMajority).map(\.name)).sorted()
        if names.isEmpty { return [] }
        let text =
            "Do not waive the obstacles for \(LocalizableMessage(firstOf: names)) if the pods are voting members, because evicting them would break quorum."
        return TextWrapper.lines(text, width: style.textWidth, rest: "    ")
    }

    private func details(
        of cause: FindingsWithSameCause,
        blocking blocked: Set<String>,
        _ style: TextLayoutOptions
    ) -> [String] {
        let indent = "    "
        if cause.isAboutMachines { return cause.machineDetails(style) }
        if cause.needsDetails {
            return detailLines(of: cause, style) + FixAdviceRenderer(cause.fix, style).lines(style, indent: indent)
        }
        let isOne = cause.subjects.count == 1
        let nodes = blocked.sorted()
        // If only one node is affected and the message already names that node, do not list the node again.
        let isMentioned = nodes.count == 1 && cause.first.problem.mentions(nodes[0])
        let names = isOne ? (isMentioned ? [] : nodes) : cause.subjectsWithNodes(namingEachNode: style.isVerbose)
        let maxLines = style.isVerbose ? nil : isOne ? 1 : Self.maxNameLines
        let list = TextWrapper.list(
            names,
            width: style.textWidth,
            indent: indent + (isOne ? "blocks " : ""),
            maxLines: maxLines
        ) {
            "and \($0) more (--verbose)"
        }
        return (names.isEmpty ? [] : list) + FixAdviceRenderer(cause.fix, style).lines(style, indent: indent)
    }

    /// Renders the full message for each affected object, because the advice might refer to numbers and names in it.
    private func detailLines(of cause: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        let groups = cause.groupedByMessage
        let shownCount = style.isVerbose ? groups.count : Self.maxReasons
        func list(_ names: [String], _ indent: String) -> [String] {
            let maxLines = style.isVerbose ? nil : Self.maxNameLines
            return TextWrapper.list(names, width: style.textWidth, indent: indent, maxLines: maxLines) {
                "and \($0) more (--verbose)"
            }
        }
        var lines: [String] = []
        for group in groups.prefix(shownCount) {
            lines += TextWrapper.lines(group.first.message, width: style.textWidth, first: "    ", rest: "        ")
            let others = group.withoutFirst.subjectsWithNodes(namingEachNode: style.isVerbose)
            if !others.isEmpty { lines += list(others, "        also applies to ") }
        }
        let rest = groups.dropFirst(shownCount).flatMap { $0.subjectsWithNodes(namingEachNode: false) }
        return rest.isEmpty ? lines : lines + ["    also affected (--verbose shows details):"] + list(rest, "        ")
    }

    /// Shows how to accept a blocking finding with `--waive`.
    ///
    /// If control-plane nodes are blocked, the example lists all their findings. With a partial list, the user would
    /// upgrade only part of the control plane.
    private func waiverHint() -> [String] {
        let waivable = causes.flatMap(\.group.findings).filter {
            $0.rule.isWaivable && $0.subject != nil && !$0.waiverLosesMajority
        }
        guard let first = waivable.first else { return [] }
        let ofControlPlane = waivable.filter { $0.node.map(blockedControlPlaneNodes.contains) ?? false }
        var seen: Set<String> = []
        let isOneNode = waivable.contains { $0.rule == .oneNodeBudget }
        let options = (isOneNode ? waivable : ofControlPlane.isEmpty ? [first] : ofControlPlane)
            .map { "    --waive \"\($0.rule.rawValue) \($0.subject ?? "") until YYYY-MM-DD: REASON\"" }
            .filter { seen.insert($0).inserted }
        let intro =
            options.count == 1
            ? "To accept a risk instead of fixing it, plan again with a waiver:"
            : "To accept these risks and unblock the \(isOneNode ? "node" : "control plane"), plan again with all of the following waivers:"
        return [intro] + options
    }

    private func padded(_ text: String, to width: Int, _ rest: String) -> String {
        if rest.isEmpty { return text }
        return text + String(repeating: " ", count: max(0, width - TerminalText.width(text))) + rest
    }

    private func rightAligned(_ number: Int, _ width: Int) -> String {
        String(repeating: " ", count: max(0, width - "\(number)".count)) + "\(number)"
    }
}
