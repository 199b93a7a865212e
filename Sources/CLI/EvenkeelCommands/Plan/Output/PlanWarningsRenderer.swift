import ClusterModel
import Planning
import Reporting

/// Renders a plan's warnings and notes, with one paragraph for each kind of finding.
struct PlanWarningsRenderer {
    private let groups: [FindingsWithSameCause]
    private let waves: [PodEvictionID: Int]
    private let terms: PlatformSpecificTerminology

    /// Identifies the eviction of a pod from a node. A key without a node means the pod's first eviction in the plan.
    private struct PodEvictionID: Hashable {
        var pod: PodID
        var node: String?
    }

    /// The maximum number of findings in a group that are printed in full. A larger group is shortened to a headline
    /// and a list of names.
    private static let maxDetailedFindings = 2
    /// The maximum number of lines that list the affected objects of a shortened group of findings.
    private static let maxNameLines = 2
    /// The maximum number of lines that list workloads with an outage. It is high, because users must find their own
    /// workload in the list.
    private static let maxOutageLines = 20
    /// The advice that is shown for a group of findings if each affected pod needs a different solution.
    private static let individualFixesHint: LocalizableMessage =
        "nothing, if that is acceptable; otherwise see with --verbose what each of them lacks"

    /// Selects the warnings and notes to show, and groups them. Purely informational notes need `isVerbose`.
    init(
        _ findings: [Finding],
        in planned: [Wave] = [],
        isVerbose: Bool,
        _ terms: PlatformSpecificTerminology = PlatformSpecificTerminology()
    ) {
        self.terms = terms
        let down = Set(findings.filter { $0.outage != nil }.compactMap(\.workload))
        let findings = findings.filter { finding in
            // Do not warn that a workload has a single replica if another finding already reports a longer outage of
            // that workload.
            if finding.rule == .singleReplica, let id = finding.workload, down.contains(id) { return false }
            return switch finding.severity {
            case .obstacle: false
            case .warning: true
            case .note: isVerbose || finding.rule == .jobRunning || finding.rule == .controlPlaneQuorum
            }
        }
        let all = FindingsWithSameCause.all(findings) { finding in
            // Put all pods that stay Pending until their node is uncordoned into one group. The reasons differ, but the
            // effect is the same.
            let rule = finding.isWaitingForNode ? .pinnedPod : finding.rule
            let subject: LocalizableMessage =
                finding.outage != nil ? "outage" : finding.isAboutHostPathData ? "data" : finding.ungroupedMessage
            // Each finding about a Kubernetes version has its own advice. So group these findings only if their advice
            // is equal.
            let fix = rule == .versionNote ? finding.advice : ""
            return FindingsWithSameCause.GroupingKey(rule: rule, severity: finding.severity, fix: fix, subject: subject)
        }
        groups = all.enumerated().sorted {
            (Self.rank($0.element.first), $0.offset) < (Self.rank($1.element.first), $1.offset)
        }.map(\.element)
        waves = Self.evictionWaves(of: Set(findings.compactMap(\.pod)), in: planned)
    }

    /// Returns the number of the first wave that evicts each pod from each node.
    private static func evictionWaves(of pods: Set<PodID>, in planned: [Wave]) -> [PodEvictionID: Int] {
        var waves: [PodEvictionID: Int] = [:]
        for wave in pods.isEmpty ? [] : planned {
            for move in wave.moves where pods.contains(move.pod) {
                let departures = [PodEvictionID(pod: move.pod, node: move.from), PodEvictionID(pod: move.pod)]
                for departure in departures where waves[departure] == nil { waves[departure] = wave.number }
            }
        }
        return waves
    }

    /// Returns the number of the wave that evicts the finding's pod from the finding's node.
    private func wave(of finding: Finding) -> Int? {
        guard let pod = finding.pod else { return nil }
        return waves[PodEvictionID(pod: pod, node: finding.node)] ?? waves[PodEvictionID(pod: pod)]
    }

    /// Returns the sort rank of a finding. Findings with the greatest impact on users come first.
    private static func rank(_ finding: Finding) -> Int {
        if finding.outage != nil || finding.isAboutHostPathData { return 0 }
        if finding.isWaitingForNode { return 3 }
        switch finding.rule {
        case .singleReplica, .wideBudget: return 1
        case .singleWebhookPod, .sealedVault, .controlPlaneQuorum, .preemption: return 2
        case .jobRunning, .emptyDirectory, .barePod: return 4
        default: return finding.severity == .warning ? 5 : 6
        }
    }

    /// Returns two lines: the warning with the worst impact on workloads, and the command that avoids this impact.
    /// Empty if there is no such command.
    func worstImpactLines(_ style: TextLayoutOptions) -> [String] {
        guard let group = groups.first(where: { Self.rank($0.first) <= 1 && $0.subjects.count == 1 }) else { return [] }
        let start = "Down meanwhile [\(group.first.rule.rawValue)]: "
        return FixAdviceRenderer(group.fix, style).command.map {
            [TerminalText.truncated(start + group.subjects[0], to: style.width), "To avoid that: \($0)"]
        } ?? []
    }

    func paragraphs(_ style: TextLayoutOptions) -> [[String]] { groups.map { lines($0, style) } }

    private func lines(_ group: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        if group.isAboutMachines { return group.machineLines(style) }
        let findings = group.findings
        let shown = group.usesFirstMessage ? 1 : Self.maxDetailedFindings
        if findings.count > shown, !style.isVerbose { return folded(group, style) }
        // Omit the headline if the group is about only one object, because the headline would repeat the finding's
        // message.
        let isOne = group.subjects.count == 1
        let head = isOne ? [] : TextWrapper.lines(headline(of: group, style), width: style.textWidth, rest: "    ")
        return head
            + findings.flatMap { finding in
                let text = TextWrapper.lines(
                    style.localize(finding.problem) + remarks(on: finding, style)
                        + (isOne ? " [\(finding.rule.rawValue)]" : ""),
                    width: style.textWidth,
                    first: isOne ? "" : "    ",
                    rest: "    "
                )
                return text + FixAdviceRenderer(finding.advice, style).lines(style, indent: "    ")
            }
    }

    /// Returns a suffix such as ` (down for 2 min, wave 3)`. The duration is omitted if the message already has it.
    private func remarks(on finding: Finding, _ style: TextLayoutOptions) -> String {
        let outage: LocalizableMessage? = finding.outage.flatMap {
            finding.message.contains("\($0)") ? nil : "down \($0)"
        }
        let wave: LocalizableMessage? = wave(of: finding).map { "wave \($0)" }
        let remarks = [outage, wave].compactMap(\.self).map(style.localize)
        return remarks.isEmpty ? "" : " (\(remarks.joined(separator: ", ")))"
    }

    /// Returns the headline of a group of findings, with the names of the findings' rules. The user can look these
    /// names up in `docs/findings.md`.
    private func headline(of group: FindingsWithSameCause, _ style: TextLayoutOptions) -> String {
        let rules = Set(group.findings.map(\.rule.rawValue)).sorted()
        return "\(style.localize(group.headline(in: terms))) [\(rules.joined(separator: ", "))]"
    }

    private func folded(_ group: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        let maxLines = group.first.outage == nil ? Self.maxNameLines : Self.maxOutageLines
        // If the user has accepted these findings (with `--waive` or in the settings), print the first finding in full.
        // This shows what was accepted.
        let isWaived = group.first.isWaived
        let shown = isWaived ? group.withoutFirst.subjectsWithDowntime(style) : group.subjectsWithDowntime(style)
        let indent = isWaived ? "        \(style.localize("likewise")) " : "    "
        let names = TextWrapper.list(shown, width: style.textWidth, indent: indent, maxLines: maxLines) {
            style.localize("and \($0) more (--verbose)")
        }
        let fixes = Set(group.findings.map(\.genericFix))
        let fix =
            group.first.isWaitingForNode && group.needsDetails
            ? Self.individualFixesHint : fixes.count == 1 ? group.fix : nil
        let head = TextWrapper.lines(headline(of: group, style), width: style.textWidth, rest: "    ")
        let first =
            isWaived
            ? TextWrapper.lines(
                style.localize(group.first.problem),
                width: style.textWidth,
                first: "    ",
                rest: "        "
            )
            : []
        return head + first + names + (fix.map { FixAdviceRenderer($0, style).lines(style, indent: "    ") } ?? [])
    }
}

extension Finding {
    /// An extra key for grouping findings, normally empty. For some findings the key is the message, so that different
    /// messages are not grouped.
    fileprivate var ungroupedMessage: LocalizableMessage {
        let hasOwnAdvice = Rule.machineRules.contains(rule) || !addOnUpgrades.isEmpty
        return [.inconsistentObject, .notChecked].contains(rule) || hasOwnAdvice ? problem : ""
    }

    /// True if the finding is about a pod that fits on no other node. That pod stays Pending until its own node is
    /// uncordoned.
    fileprivate var isWaitingForNode: Bool {
        let rules: Set<Rule> = [
            .noCapacity, .pinnedPod, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort,
        ]
        return severity == .warning && rules.contains(rule)
    }
}
