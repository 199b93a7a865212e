import ClusterModel
import PlanModel
import Reporting

/// Renders a plan's warnings and notes, with one paragraph for each kind of finding.
struct PlanWarningsRenderer {
    /// The groups in the order of the screen.
    let groups: [FindingsWithSameCause]
    private let includedOutages: [String: [Finding]]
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
    /// The same limit for findings whose message has more than a name, such as the folder that is lost.
    private static let maxImportantFindings = 10
    /// The maximum number of lines that list the affected objects of a shortened group of findings.
    private static let maxNameLines = 2
    /// The maximum number of lines that list workloads with an outage. It is high, because users must find their own
    /// workload in the list.
    private static let maxOutageLines = 20
    /// The advice that is shown for a group of findings if each affected pod needs a different solution.
    private static let individualFixesHint: LocalizableMessage =
        "schedule the outages for a quiet time, or use --verbose to see what each workload needs"

    /// Selects the warnings and notes to show, and groups them. Purely informational notes need `isVerbose`.
    init(
        _ findings: [Finding],
        in planned: [Wave] = [],
        isVerbose: Bool,
        _ terms: PlatformSpecificTerminology = PlatformSpecificTerminology()
    ) {
        self.terms = terms
        let selection = WarningSelection(findings, isVerbose: isVerbose)
        (groups, includedOutages) = (selection.groups, selection.includedOutages)
        waves = Self.evictionWaves(of: Set(selection.groups.flatMap(\.findings).compactMap(\.pod)), in: planned)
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

    /// Returns the widest outage and how to avoid it, for the end of a long output. Empty if the plan knows no way.
    func worstImpactLines(_ style: TextLayoutOptions) -> [String] {
        guard
            let group = groups.first(where: {
                $0.first.severity == .warning && ($0.first.isOutage || $0.first.rule == .lostMajority)
            })
        else { return [] }
        let start = "\(group.first.isOutage ? "Downtime" : "At risk") [\(group.first.rule.rawValue)]: "
        let head = TextWrapper.list(group.subjects, width: style.width, indent: start, maxLines: 1)
        if group.first.rule == .lostMajority { return head }
        let fix = FixAdviceRenderer(group.first.advice, style)
        if group.findings.contains(where: { $0.startFirstHelps && $0.severity == .warning }) {
            let helped = group.findings.count(where: \.startFirstHelps)
            let part = helped == group.findings.count ? "" : " for \(helped) of these workloads"
            return head + [
                """
                To avoid the downtime\(part), add --start-first, provided that \(helped == 1 ? "it" : "they") can run \
                two pods at once
                """
            ]
        }
        if group.subjects.count == 1, let command = fix.command { return head + ["To avoid the downtime: \(command)"] }
        return group.first.isSharedServiceOutage ? head + fix.lines(style, label: "Fix \(group.subjects[0])") : []
    }

    /// One paragraph for each of the `groups`.
    func paragraphs(_ style: TextLayoutOptions) -> [[String]] {
        var remaining = includedOutages
        return groups.map { group in
            let wide = group.findings.filter(\.isSharedServiceOutage)
            let included = wide.flatMap { remaining.removeValue(forKey: $0.outageScope) ?? [] }
            return lines(group, style) + lines(ofIncluded: included, style)
        }
    }

    /// The paragraphs for a terminal. What needs no action comes last, under one heading.
    func screenParagraphs(_ style: TextLayoutOptions) -> [[String]] {
        if style.isVerbose { return paragraphs(style) }
        let all = zip(groups, paragraphs(style))
        let notes = all.filter(\.0.needsNoAction).flatMap(\.1)
        return all.filter { !$0.0.needsNoAction }.map(\.1)
            + (notes.isEmpty ? [] : [[style.localize("Notes (--verbose for details):")] + notes])
    }

    private func lines(_ group: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        if group.isAboutMachines { return group.machineLines(style) }
        if style.isVerbose { return detailed(group, style) }
        if group.first.rule == .singleReplica, group.first.outage == nil {
            let outages = ShortOutageRenderer(group, terms)
            return outages.isShort ? detailed(group, style) : outages.lines(style)
        }
        return group.needsNoAction || group.findings.count > detailLimit(of: group)
            ? folded(group, style) : detailed(group, style)
    }

    private func detailLimit(of group: FindingsWithSameCause) -> Int {
        if group.first.isSharedServiceOutage { return .max }
        if group.usesFirstMessage { return 1 }
        let rules: [Finding.Rule] = [
            .emptyDirectory, .localData, .singleWebhookPod, .lostMajority, .dataCopies, .entryPoint, .imageUnavailable,
        ]
        return rules.contains(group.first.rule) ? Self.maxImportantFindings : Self.maxDetailedFindings
    }

    /// Prints each message once. A fix that all of them share is printed once at the end.
    private func detailed(_ group: FindingsWithSameCause, _ style: TextLayoutOptions) -> [String] {
        // Omit the headline if the group is about only one object, because the headline would repeat the finding's
        // message.
        let isOne = group.subjects.count == 1
        var lines = isOne ? [] : TextWrapper.lines(headline(of: group, style), width: style.textWidth, rest: "    ")
        let messages = FindingsWithSameCause.all(group.findings) {
            FindingsWithSameCause.GroupingKey(rule: $0.rule, severity: $0.severity, fix: $0.advice, subject: $0.problem)
        }
        let indent = isOne ? "" : "    "
        let hasOneFix = group.findings.allSatisfy { $0.advice == group.first.advice }
        for (index, same) in messages.enumerated() {
            let tag = isOne ? " [\(same.first.rule.rawValue)]" : ""
            let text = style.localize(same.first.problem) + remarks(on: same, style) + tag
            lines += TextWrapper.lines(text, width: style.textWidth, first: indent, rest: indent + "    ")
            if hasOneFix, index < messages.count - 1 { continue }
            lines += FixAdviceRenderer(same.first.advice, style).lines(style, indent: "    ")
        }
        return lines
    }

    /// Lists what else is down in the application of a wide outage.
    private func lines(ofIncluded findings: [Finding], _ style: TextLayoutOptions) -> [String] {
        let names = findings.filter { $0.rule == .singleReplica }.map(\.name)
        let title = style.localize("also briefly down:")
        let texts =
            (names.isEmpty
                ? [] : ["\(title) \(names.joined(separator: ", ")) [\(Finding.Rule.singleReplica.rawValue)]"])
            + findings.filter { $0.rule != .singleReplica }.map {
                "\(style.localize($0.problem)) [\($0.rule.rawValue)]"
            }
        return texts.flatMap { TextWrapper.lines($0, width: style.textWidth, first: "    ", rest: "        ") }
    }

    /// Returns a suffix such as ` (down for 2 min, wave 3)`. The duration is omitted if the message already has it.
    private func remarks(on same: FindingsWithSameCause, _ style: TextLayoutOptions) -> String {
        let outage: LocalizableMessage? = same.first.outage.flatMap {
            same.first.message.contains("\($0)") ? nil : "down \($0)"
        }
        let numbers = Set(same.findings.compactMap { wave(of: $0) }).sorted().map { String($0) }
        let list = numbers.joined(separator: ", ")
        let when: LocalizableMessage = numbers.count == 1 ? "wave \(list)" : "waves \(list)"
        let remarks = [outage, numbers.isEmpty ? nil : when].compactMap(\.self).map(style.localize)
        return remarks.isEmpty ? "" : " (\(remarks.joined(separator: ", ")))"
    }

    /// Returns the headline of a group of findings, with the names of the findings' rules. The user can look these
    /// names up in `docs/codes.md`.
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
            group.needsNoAction
            ? nil
            : group.first.isWaitingForNode && group.needsDetails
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

extension FindingsWithSameCause {
    fileprivate var needsNoAction: Bool {
        findings.allSatisfy { $0.severity == .note && ($0.isWaitingForNode || $0.rule == .singleReplica) }
    }
}
