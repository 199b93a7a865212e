import ClusterModel
import Planning
import Reporting

/// Who may notice that the plan is carried out, and what else to know of before: one paragraph for each kind.
struct PlanWarningsRenderer {
    private let groups: [FindingGroup]
    private let waves: [PodLeavingNode: Int]
    private let terms: OrchestratorWording

    /// A pod that leaves a node; nil stands for whichever it leaves first.
    private struct PodLeavingNode: Hashable {
        var pod: PodID
        var node: String?
    }

    /// So many are told in their own words.
    private static let maxDetailedFindings = 2
    /// Lines for the names of a paragraph.
    private static let maxNameLines = 2
    /// People must find their workload among those that are down as long as a node.
    private static let maxOutageLines = 20
    /// What helps one pod names what it lacks.
    private static let individualFixesHint: LocalizableMessage =
        "nothing, if that is acceptable; otherwise see with --verbose what each of them lacks"

    /// - Parameters:
    ///   - planned: the waves in which their pods leave.
    ///   - isVerbose: whether what changes nothing is told too.
    ///   - terms: what the readers call things.
    init(
        _ findings: [Finding],
        in planned: [Wave] = [],
        isVerbose: Bool,
        _ terms: OrchestratorWording = OrchestratorWording()
    ) {
        self.terms = terms
        let down = Set(findings.filter { $0.outage != nil }.compactMap(\.workload))
        let findings = findings.filter { finding in
            // The longer outage is told.
            if finding.rule == .singleReplica, let id = finding.workload, down.contains(id) { return false }
            return switch finding.severity {
            case .obstacle: false
            case .warning: true
            case .note: isVerbose || finding.rule == .jobRunning
            }
        }
        let all = FindingGroup.all(findings) { finding in
            // Pods that wait for their nodes do so for many reasons, and people notice the same.
            let rule = finding.isWaitingForNode ? .pinnedPod : finding.rule
            let subject: LocalizableMessage =
                finding.outage != nil ? "outage" : finding.leavesData ? "data" : finding.ungroupedMessage
            // Each version asks for something else.
            let fix = rule == .versionNote ? finding.advice : ""
            return FindingGroup.GroupingKey(rule: rule, severity: finding.severity, fix: fix, subject: subject)
        }
        groups = all.enumerated().sorted {
            (Self.rank($0.element.first), $0.offset) < (Self.rank($1.element.first), $1.offset)
        }.map(\.element)
        waves = Self.departures(of: Set(findings.compactMap(\.pod)), in: planned)
    }

    /// The first wave of each departure: a pod may move more than once.
    private static func departures(of pods: Set<PodID>, in planned: [Wave]) -> [PodLeavingNode: Int] {
        var waves: [PodLeavingNode: Int] = [:]
        for wave in pods.isEmpty ? [] : planned {
            for move in wave.moves where pods.contains(move.pod) {
                let departures = [PodLeavingNode(pod: move.pod, node: move.from), PodLeavingNode(pod: move.pod)]
                for departure in departures where waves[departure] == nil { waves[departure] = wave.number }
            }
        }
        return waves
    }

    /// When the pod of a finding leaves the node that this names.
    private func wave(of finding: Finding) -> Int? {
        guard let pod = finding.pod else { return nil }
        return waves[PodLeavingNode(pod: pod, node: finding.node)] ?? waves[PodLeavingNode(pod: pod)]
    }

    /// What users feel comes first.
    private static func rank(_ finding: Finding) -> Int {
        if finding.outage != nil || finding.leavesData { return 0 }
        if finding.isWaitingForNode { return 3 }
        switch finding.rule {
        case .singleReplica, .wideBudget: return 1
        case .singleWebhookPod, .sealedVault, .controlPlaneQuorum, .preemption: return 2
        case .jobRunning, .emptyDirectory, .barePod: return 4
        default: return finding.severity == .warning ? 5 : 6
        }
    }

    /// What users feel most and the command that avoids it, in two lines; nothing where there is no such command.
    func worstImpactLines(_ style: TextLayoutOptions) -> [String] {
        guard let group = groups.first(where: { Self.rank($0.first) <= 1 && $0.subjects.count == 1 }) else { return [] }
        let start = "Down meanwhile [\(group.first.rule.rawValue)]: "
        return FindingFixRenderer(group.fix, style).command.map {
            [TerminalText.truncated(start + group.subjects[0], to: style.width), "To avoid that: \($0)"]
        } ?? []
    }

    func paragraphs(_ style: TextLayoutOptions) -> [[String]] { groups.map { lines($0, style) } }

    private func lines(_ group: FindingGroup, _ style: TextLayoutOptions) -> [String] {
        if group.isAboutMachines { return group.machineLines(style) }
        let findings = group.findings
        let shown = group.usesFirstMessage ? 1 : Self.maxDetailedFindings
        if findings.count > shown, !style.isVerbose { return folded(group, style) }
        // Nothing is said of one thing twice.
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
                return text + FindingFixRenderer(finding.advice, style).lines(style, indent: "    ")
            }
    }

    /// How long it takes, if its words leave that open, and the wave: ` (down for 2 min, wave 3)`.
    private func remarks(on finding: Finding, _ style: TextLayoutOptions) -> String {
        let outage: LocalizableMessage? = finding.outage.flatMap {
            finding.message.contains("\($0)") ? nil : "down \($0)"
        }
        let wave: LocalizableMessage? = wave(of: finding).map { "wave \($0)" }
        let remarks = [outage, wave].compactMap(\.self).map(style.localize)
        return remarks.isEmpty ? "" : " (\(remarks.joined(separator: ", ")))"
    }

    /// With the names by which `docs/findings.md` explains its findings.
    private func headline(of group: FindingGroup, _ style: TextLayoutOptions) -> String {
        let rules = Set(group.findings.map(\.rule.rawValue)).sorted()
        return "\(style.localize(group.headline(in: terms))) [\(rules.joined(separator: ", "))]"
    }

    private func folded(_ group: FindingGroup, _ style: TextLayoutOptions) -> [String] {
        let maxLines = group.first.outage == nil ? Self.maxNameLines : Self.maxOutageLines
        // Who has accepted it must see what it is.
        let isWaived = group.first.isWaived
        let shown = isWaived ? group.others.timedSubjects(style) : group.timedSubjects(style)
        let indent = isWaived ? "        \(style.localize("likewise")) " : "    "
        let names = TextWrapper.list(shown, width: style.textWidth, indent: indent, maxLines: maxLines) {
            style.localize("and \($0) more (--verbose)")
        }
        let fixes = Set(group.findings.map(\.genericFix))
        let fix =
            group.first.isWaitingForNode && group.hasReasons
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
        return head + first + names + (fix.map { FindingFixRenderer($0, style).lines(style, indent: "    ") } ?? [])
    }
}

extension Finding {
    /// What each says of the source has nothing in common with the others; empty for findings that have a headline together.
    fileprivate var ungroupedMessage: LocalizableMessage {
        [.inconsistentObject, .notChecked].contains(rule) || Rule.machineRules.contains(rule) ? problem : ""
    }

    /// A pod that can go nowhere else and is down until its node is back.
    fileprivate var isWaitingForNode: Bool {
        let rules: Set<Rule> = [
            .noCapacity, .pinnedPod, .podAffinity, .podAntiAffinity, .topologySpread, .volume, .hostPort,
        ]
        return severity == .warning && rules.contains(rule)
    }
}
