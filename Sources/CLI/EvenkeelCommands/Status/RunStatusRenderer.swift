import ClusterModel
import Execution
import Operations
import PlanModel
import Reporting
import Rollout

/// Renders the status of a run for the terminal: the overall state first, and the actions for the user last.
struct RunStatusRenderer {
    private let report: RunStatusReport
    private let plan: Plan
    private let commands: SuggestedCommands
    private let now: Instant
    var style: TextLayoutOptions
    /// How far the run had got when the current Evenkeel process began.
    var start: RunStatus.ProgressAtStartOrResume?

    /// - Parameters:
    ///   - commands: the commands to suggest to the user.
    ///   - start: the run's progress when the current process began. Nil if no process is executing the run.
    init(
        report: RunStatusReport,
        plan: Plan,
        commands: SuggestedCommands,
        now: Instant,
        style: TextLayoutOptions,
        start: RunStatus.ProgressAtStartOrResume? = nil
    ) {
        (self.report, self.plan, self.commands, self.now, self.style) = (report, plan, commands, now, style)
        self.start = start
    }

    var lines: [String] {
        let items =
            NodeActionItems(report: report, commands: commands, clock: style.clock, now: now).all
            + taskRenderer.actionItems
        let (head, end) = (verdict + startedByLines, nextCommands(needsUser: items.needsUser))
        let taskTable = taskRenderer.table
        // Reserve five lines for the empty lines, the table's header and footer, and the shell prompt.
        let maxRows = max(
            8,
            style.height - head.count - style.rows(of: end) - 5 - (taskTable.isEmpty ? 0 : taskTable.count + 1)
        )
        let needs = items.lines(style, maxRows: maxRows - 3, showsEachCause: true)
        let tableRows = max(0, maxRows - style.rows(of: needs))
        let nodeTable = report.nodes.isEmpty && !tasks.isEmpty ? [] : table(rows: tableRows)
        let parts = [head, nodeTable, taskTable, needs + end]
        return Array(parts.filter { !$0.isEmpty }.joined(separator: [""]))
    }

    private var tasks: [BetweenWavesTaskSummary] { report.tasks?.map(\.summary) ?? [] }

    private var taskRenderer: BetweenWavesTaskStatusRenderer {
        BetweenWavesTaskStatusRenderer(
            tasks: report.tasks ?? [],
            runState: report.state,
            commands: commands,
            style: style
        )
    }

    // MARK: The summary line

    private var verdict: [String] {
        let (word, textStyle) = report.state.label
        let indent = String(repeating: " ", count: word.count + 2)
        let progress = tasks.progressText(nodesDone: report.nodesDone, nodesTotal: report.nodesTotal)
        var text = "\(plan.request.title): \(progress) done"
        if let step = report.versionStep, report.state != .aborted { text += "; \(step.text)" }
        if report.state == .running, !report.isDelayed {
            let left = RemainingTimeEstimator(
                estimate: plan.estimate,
                expected: plan.expectedProgress,
                start: start,
                versionStep: report.versionStep
            )
            text += left.text(at: now, done: report.nodesDone, of: report.nodesTotal).map { ", \($0)" } ?? ""
        }
        var lines = TextWrapper.lines("\(text).", width: style.textWidth, first: "\(word)  ", rest: indent)
        if let reason = shortReason {
            lines += TextWrapper.lines(reason, width: style.textWidth, first: indent, rest: indent)
        }
        lines[0] = textStyle.apply(to: word, color: style.usesColor) + lines[0].dropFirst(word.count)
        return lines
    }

    /// Why the run has stopped, without the failure messages of nodes and tasks. Those are shown further down.
    private var shortReason: String? {
        let failure = tasks.first { $0.state == .failed }?.reason
        let reason =
            failure.flatMap { failure in report.reason?.mapText { $0.replacing(": \(failure)", with: " failed") } }
            ?? report.reason
        return reason?.shortened(failures: report.failures).description
    }

    private var startedByLines: [String] {
        let indent = String(repeating: " ", count: report.state.label.word.count + 2)
        let begun = Instant(text: report.startedAt).map { style.clock.shortTime($0, now: now) } ?? report.startedAt
        var text = "\(report.run) on \(report.cluster), started \(begun) (\(style.clock.name)) by \(report.startedBy)"
        if let last = report.sessions.last, report.sessions.count > 1 {
            let at = Instant(text: last.at).map { style.clock.shortTime($0, now: now) } ?? last.at
            let action =
                report.nodeOfLastUndo.map { "undo of \($0) started" } ?? (report.isAborting ? "aborted" : "resumed")
            text += ", \(action) \(at) by \(last.who)"
        }
        if let process = report.process { text += ", process \(process)" }
        if report.executedBy != nil { text += ", read from the copy stored in the cluster" }
        let waivers = report.waivers.flatMap {
            TextWrapper.lines("accepted: \($0)", width: style.textWidth, first: indent, rest: indent + "  ")
        }
        return TextWrapper.lines(text, width: style.textWidth, first: indent, rest: indent) + waivers
    }

    // MARK: The nodes

    /// Renders the table of nodes. If there are more nodes than `maxRows`, leaves out the nodes that are done or are
    /// still waiting for their turn.
    private func table(rows maxRows: Int) -> [String] {
        var table = TextTable([
            .left("NODE"), .right("WAVE"), .left("STATE"), .right("AGE"), .left("DETAILS", mayShrink: true),
        ])
        let isFolded = !style.isVerbose && report.nodes.count > maxRows
        let shown = isFolded ? Array(report.nodes.filter(\.needsAttention).prefix(maxRows)) : report.nodes
        for node in shown {
            let since = node.since.flatMap { Instant(text: $0) }.map { max(.zero, now.since($0)) }
            let time = since.map { DurationFormatter.text(.seconds($0.components.seconds)) } ?? "-"
            let isExplainedBelow = node.failure != nil && report.state != .finished || node.mayHang
            let style: TextStyle = node.phase == .failed ? .bad : .plain
            table.add([
                .init(node.node), .init("\(node.wave)"),
                .init(node.isRolledBack ? "rolled back" : node.phase.label, style), .init(time),
                .init(isExplainedBelow ? "see below" : node.explanation.description),
            ])
        }
        let lines = table.render(width: style.width, color: style.usesColor).split(separator: "\n").map(String.init)
        return lines + (isFolded ? [omittedNodesLine(without: Set(shown.map(\.node)))] : [])
    }

    private func omittedNodesLine(without shown: Set<String>) -> String {
        let others = Dictionary(grouping: report.nodes.filter { !shown.contains($0.node) }, by: \.phase.group)
        let parts = NodePhaseCategory.allCases.compactMap { group in
            others[group].map { ($0.count, group.rawValue) }
        }
        return "not shown: \(parts.map { "\($0.0) \($0.1)" }.joined(separator: ", ")) (--verbose lists them)"
    }

    // MARK: Actions for the user

    private func nextCommands(needsUser: Bool) -> [String] {
        if let user = report.executedBy, report.state.isActive {
            return ["The run is being executed by \(user), and can be paused only on that host."]
        }
        if let suspects = report.suspectSteps { return HaltAdvice(suspects, commands).lines(width: style.textWidth) }
        if let node = report.nodeOfLastUndo, report.process != nil {
            return ["Rolling back \(node). The run stays halted afterward."]
        }
        return switch report.state {
        case .running where needsUser || report.isWithoutAPI: ["To pause the run:  \(commands.pause)"]
        case .running: ["No action needed. To pause:  \(commands.pause)"]
        case .stopping where tasks.contains(where: { $0.state == .running }):
            ["The run will stop once the current task finishes."]
        case .stopping, .aborting: ["The run will stop once the nodes in maintenance are done."]
        case .crashed where report.next == commands.abort:
            ["Finish the abort:   \(commands.abort)", "Or resume the run:  \(commands.resume)"]
        case .paused, .halted, .crashed: ["Resume it:  \(commands.resume)", "Or abort:   \(commands.abort)"]
        case .finished: hintsAfterTrial + ["Downtime report:  \(commands.report)"]
        case .aborted where tasks.contains(where: { $0.needsAttention && $0.startedAt != nil }):
            ["An abort does not roll back run-once steps or work on external hosts, so check what was changed."]
                + cordonedNodeLines
                + hintsAfterAbortedFinish
        case .aborted:
            (cordonedNodeLines.isEmpty ? ["No action needed: the run left no nodes cordoned."] : cordonedNodeLines)
                + hintsAfterAbortedFinish
        }
    }

    /// Suggests the commands that finish or roll back an upgrade with `--trial`.
    private var hintsAfterTrial: [String] {
        guard let step = plan.request.trialPhase else { return [] }
        switch step.kind {
        case .trial:
            let text =
                "The control plane runs \(step.to) and emulates v\(step.from.major).\(step.from.minor). It can stay in this state for as long as you need."
            return TextWrapper.lines(text, width: style.textWidth) + [
                "Upgrade everything:  \(commands.endTrialUpgrade("--finish-upgrade"))   (no rollback after that)",
                "Or roll back:        \(commands.endTrialUpgrade("--rollback"))",
            ]
        case .back: return ["The control plane is back on \(step.to)."]
        case .confirm: return []
        }
    }

    /// Suggests what to do after an aborted `evenkeel run --finish-upgrade`. A rollback is offered only if no node was
    /// changed yet.
    private var hintsAfterAbortedFinish: [String] {
        guard plan.request.trialPhase?.kind == .confirm else { return [] }
        let confirm = "Upgrade everything:  \(commands.endTrialUpgrade("--finish-upgrade"))"
        let isUntouched = report.nodes.allSatisfy { $0.stepsDone == 0 && $0.phase != .failed }
        return isUntouched ? [confirm, "Or roll back:        \(commands.endTrialUpgrade("--rollback"))"] : [confirm]
    }

    /// One line for each node that an aborted run has left cordoned, with the command that uncordons the node.
    private var cordonedNodeLines: [String] {
        report.nodes.filter(\.cordoned).map {
            "\($0.node) was left cordoned. Once it is healthy:  \(commands.uncordon($0.node, of: report.run))"
        }
    }
}

/// A group of node phases, such as waiting or done. A table that cannot list all nodes shows a count for each group.
private enum NodePhaseCategory: String, CaseIterable {
    case failed, skipped
    case inMaintenance = "in maintenance"
    case done
    case waiting = "waiting for their wave"
}

extension NodePhase {
    fileprivate var group: NodePhaseCategory {
        switch self {
        case .pending: .waiting
        case .returned, .recovered: .done
        case .failed: .failed
        case .skipped: .skipped
        default: .inMaintenance
        }
    }
}

extension RunStatusReport.NodeEntry {
    /// True if the node is neither done nor waiting for its turn.
    fileprivate var needsAttention: Bool { ![.waiting, .done].contains(phase.group) }
}

extension RunState {
    /// The state's label and its text style.
    var label: (word: String, style: TextStyle) {
        switch self {
        case .running: ("RUNNING", .good)
        case .stopping: ("STOPPING", .warning)
        case .paused: ("PAUSED", .warning)
        case .halted: ("HALTED", .bad)
        case .crashed: ("CRASHED", .bad)
        case .aborting: ("ABORTING", .warning)
        case .aborted: ("ABORTED", .warning)
        case .finished: ("DONE", .good)
        }
    }
}
