import ClusterModel
import Config
import Operations
import PlanModel
import Planning
import Reporting
import Rollout

/// Renders a plan for the terminal: whether it can be executed, the blocking findings, the impact, the waves, and the
/// next command.
struct PlanTextRenderer {
    private let plan: Plan
    private let notes: PlanNotes
    private let next: NextCommandHint
    private let style: TextLayoutOptions
    private let listsMoves: Bool
    private let assumptions: String?

    /// - Parameters:
    ///   - listsMoves: true to show the node to which each evicted pod moves.
    ///   - assumptions: what the time estimate is based on; nil if unknown.
    init(
        plan: Plan,
        notes: PlanNotes,
        next: NextCommandHint,
        style: TextLayoutOptions,
        listsMoves: Bool = false,
        assumptions: String? = nil
    ) {
        (self.plan, self.notes, self.next, self.style) = (plan, notes, next, style)
        (self.listsMoves, self.assumptions) = (listsMoves, assumptions)
    }

    private var terms: PlatformSpecificTerminology { notes.terms ?? PlatformSpecificTerminology() }

    var text: String {
        let answer = PlanSummaryRenderer(plan, notes)
        let obstacles = DrainObstacleRenderer(plan.findings, terms)
        let effects = PlanWarningsRenderer(plan.findings, in: plan.waves, isVerbose: style.isVerbose, terms)
        let indent = answer.verdict.0.count + 2
        let head = answer.lines(style) + playbookLines(indent: indent) + estimateLines(indent: indent)
        var parts = [head, obstacles.lines(style), notes.requiredFiles?.lines(style) ?? []]
        parts += effects.screenParagraphs(style)
        parts.append(
            PlannedChangesRenderer(plan, notes).lines(style) + PlannedMethodsRenderer(plan, terms).lines(style)
                + KexecRenderer(plan: plan, notes: notes).lines(style)
        )
        parts += [startFirstLines, acceptedFindingLines, copiedMetadata, WaveTableRenderer(plan, terms, style).lines]
        if plan.hasWork, let warning = plan.playbook?.operatorStepWarning {
            parts.append(TextWrapper.lines(style.localize(warning), width: style.textWidth, rest: "    "))
        }
        if listsMoves { parts += plan.waves.map { WavePodMovesRenderer($0, of: plan, terms).lines } }
        parts += [rebalance, windows, errorBudgetLines, boundsAndAssumptions, trialHints]
        parts.append(next.lines(plan, notes, style, obstacleCodes: obstacles.causes.map(\.group.code)))
        parts.removeAll(where: \.isEmpty)
        // The first lines of a long output scroll away. So repeat the result and the main advice at the end.
        if parts.reduce(parts.count - 1, { $0 + $1.count }) > style.height - 1 {
            let fix = plan.obstacles.isEmpty ? effects.worstImpactLines(style) : obstacles.bestFixLines(style)
            parts.append([answer.line(style)] + fix)
        }
        return parts.map { $0.joined(separator: "\n") }.joined(separator: "\n\n")
    }

    /// At most one line. It names the playbook and its inputs, and says if the time estimate uses default timings.
    private func playbookLines(indent: Int) -> [String] {
        guard plan.hasWork, let playbook = plan.playbook else { return [] }
        let name = playbook.parsed?.name ?? playbook.file
        // A URL may hold a password, even in an input that is not marked as secret.
        let inputs: [String] = playbook.inputs.filter { !$0.value.isEmpty }.map { input in
            let isHidden = input.value.contains("://") || input.value.contains("\n")
            return "\(input.key)=\(isHidden ? "…" : input.value)"
        }
        let list = inputs.isEmpty ? "" : " (\(inputs.sorted().joined(separator: ", ")))"
        let note =
            switch notes.estimateBasis == nil ? notes.measuredNodes : nil {
            case .some(0): " Time estimates are defaults, because there are no earlier runs."
            case .some(..<PastRunDurations.minSamples):
                " Time estimates are mostly defaults, because there are few earlier runs."
            default: ""
            }
        let text = TerminalText.truncated("Playbook: \(name)\(list).", to: max(0, style.width - indent - note.count))
        return [String(repeating: " ", count: indent) + text + note]
    }

    private func estimateLines(indent: Int) -> [String] {
        guard plan.hasWork else { return [] }
        let limit = notes.limitCost.map {
            "The limit of \($0.limit.counted("node")) at a time adds about "
                + "\(DurationFormatter.text(.seconds($0.addedSeconds))) to the run. The cluster can tolerate "
                + "--max-out \($0.safeNodes)."
        }
        let margin = String(repeating: " ", count: indent)
        return [notes.estimateBasis, limit].compactMap(\.self).flatMap {
            TextWrapper.lines(TerminalText.sanitized($0), width: style.textWidth, first: margin, rest: margin)
        }
    }

    private var startFirstLines: [String] {
        guard plan.policy.startFirst == .always, !plan.waves.isEmpty else { return [] }
        let text =
            "Where possible, a single-replica pod is stopped only after its replacement is Ready (start-first). This "
            + "needs extra RBAC permissions, which Evenkeel checks before it cordons any node."
        return TextWrapper.lines(text, width: style.textWidth, rest: "    ")
    }

    /// Lists the blocking findings that the user has accepted for this plan.
    private var acceptedFindingLines: [String] {
        let idle = Set(plan.findings.filter { $0.rule == .expiredWaiver }.compactMap(\.subject))
        let texts = plan.policy.givenWaivers.map(\.text).filter { !idle.contains($0) }
        if texts.isEmpty { return [] }
        return ["Accepted by waivers"]
            + texts.flatMap { TextWrapper.lines($0, width: style.textWidth, first: "    ", rest: "      ") }
    }

    /// Lists the labels and taints that the replacement node gets from the old node.
    private var copiedMetadata: [String] {
        guard let inherited = notes.inherited, !inherited.isEmpty || style.isVerbose,
            case .replace(let name, let replacementNode?) = plan.request.purpose
        else {
            return []
        }
        let text =
            inherited.isEmpty
            ? "\(replacementNode) already has the labels and taints of \(name)."
            : """
            Before the drain, \(replacementNode) inherits this metadata from \(name): \
            \(inherited.joined(separator: ", "))
            """
        return TextWrapper.lines(text, width: style.textWidth, rest: "    ")
    }

    private var rebalance: [String] {
        guard let sum = notes.rebalance else { return [] }
        let text =
            sum.pods == 0
            ? "No pods will need rebalancing after the last node is done."
            : "After the last node is done, about \(sum.pods.counted("pod")) \(sum.pods == 1 ? "moves" : "move") to "
                + "less loaded nodes. Load, measured by CPU and memory requests, changes as follows: "
                + "\(sum.changeText)."
        return TextWrapper.lines(text, width: style.textWidth, rest: "    ")
    }

    private var windows: [String] {
        guard let windows = notes.windows else { return [] }
        if windows.isEmpty, plan.waves.isEmpty {
            return [
                """
                The planned work might take longer than any maintenance window. If so, the run will halt before the \
                work begins.
                """
            ]
        }
        let title = "\(windows.count.counted("maintenance window")) needed (times in \(style.clock.name))"
        var lines = [title]
        for freeze in notes.freezes ?? [] {
            lines.append(
                "    freeze from \(style.clock.dateAndTime(freeze.start)) to \(style.clock.dateAndTime(freeze.end)): \(freeze.reason)"
            )
        }
        for window in windows {
            guard let opens = Instant(text: window.opens) else { continue }
            guard let first = window.waves.first, let last = window.waves.last else {
                lines.append("    \(style.clock.dateAndTime(opens)): external hosts or run-once steps")
                continue
            }
            lines.append(
                "    \(style.clock.dateAndTime(opens)): \(first == last ? "wave \(first)" : "waves \(first) to \(last)")"
            )
        }
        let placed = Set(windows.flatMap(\.waves))
        if let wave = plan.waves.first(where: { !placed.contains($0.number) }) {
            lines.append(
                """
                    wave \(wave.number) may not fit in any window, in which case the run halts before starting that \
                wave
                """
            )
        }
        return lines
    }

    /// Shows how much of each SLO's error budget the run is expected to use.
    private var errorBudgetLines: [String] {
        guard let objectives = notes.objectives, !plan.waves.isEmpty else { return [] }
        let table = ErrorBudgetForecast.table(objectives).renderInParts(width: style.width, color: style.usesColor)
        return ["Expected impact on your SLOs"]
            + table.split(separator: "\n", omittingEmptySubsequences: false).dropLast().map(String.init)
    }

    /// Hints for a reversible upgrade. A `--trial` plan shows the commands to finish the upgrade or roll it back. A
    /// `--finish-upgrade` plan warns that no rollback will be possible.
    private var trialHints: [String] {
        guard let step = plan.request.trialPhase, !plan.waves.isEmpty else { return [] }
        switch step.kind {
        case .trial:
            return [
                "After this run, the control plane runs \(step.to) and emulates v\(step.from.major).\(step.from.minor). Later, choose one:",
                "    \(ShellCommandFormatter.command(["run", "--rollback"]))          restores \(step.from) and keeps the cluster's data",
                "    \(ShellCommandFormatter.command(["run", "--finish-upgrade"]))    upgrades the whole cluster and cannot be rolled back",
            ]
        case .confirm: return ["The upgrade cannot be rolled back once the first control-plane node is upgraded."]
        case .back: return []
        }
    }

    /// Extra lines for `--verbose`: the plan's totals next to their theoretical minimums, and the durations behind the
    /// time estimate.
    private var boundsAndAssumptions: [String] {
        if !style.isVerbose || plan.waves.isEmpty { return [] }
        let (totals, bounds) = (plan.totals, plan.bounds)
        let proven = plan.waves.reduce(0) { $0 + $1.moves.count }
        let size =
            "Plan verified: \(totals.waves.counted("wave")) (at least \(bounds.waves) needed), "
            + "\(totals.rounds.counted("round")) of evictions (at least \(bounds.rounds) needed), "
            + "\(proven.counted("eviction")) (at least \(bounds.evictions) needed)."
        return [size, assumptions].compactMap(\.self).flatMap {
            TextWrapper.lines(terms.translate($0), width: style.textWidth)
        }
    }
}
