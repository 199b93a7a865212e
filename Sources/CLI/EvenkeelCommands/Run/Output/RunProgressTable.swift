import ClusterModel
import Execution
import Operations
import PlanModel
import Reporting
import Rollout

/// The live table below a run's log lines: the progress, the remaining time, and what each node waits for.
struct RunProgressTable: Hashable, Sendable {
    var status: RunStatus
    /// The run's title, such as `Upgrade to v1.36.2`. Nil for the drain of one node.
    var title: String?
    var estimate: EstimatedDurationRange?
    var expectedProgress: [ExpectedProgress] = []
    var tracker = RunProgressTracker()
    /// Nil for the drain of one node, which cannot be skipped.
    var commands: SuggestedCommands?

    var estimator: RemainingTimeEstimator {
        RemainingTimeEstimator(
            estimate: estimate,
            expected: expectedProgress,
            start: status.start,
            versionStep: status.versionStep
        )
    }

    /// Renders the table for this moment, so that it fits the terminal's width and height.
    func lines(at now: Instant, in size: TerminalSize) -> [String] {
        // Leave the last column empty, because a terminal might wrap a line that fills it.
        let width = max(1, size.columns - 1)
        let head = [headline(now)] + waiting(now) + runningTask(now)
        let style = TextLayoutOptions(width: width)
        // Keep three rows for the table's header, its footer and the cursor, and three for nodes.
        let needs = actionItems(now).lines(style, maxRows: min(size.rows / 2, size.rows - 6 - head.count))
        let maxRows = max(needs.isEmpty ? 1 : 0, size.rows - 3 - head.count - style.rows(of: needs))
        var table = TextTable([
            .left("NODE", mayShrink: true), .left("STATE", mayShrink: true), .right("PODS LEFT"), .right("AGE"),
            .left("ACTIVITY", mayShrink: true),
        ])
        // The table might have no room for all nodes. So give rows to failed nodes first, and then to the nodes in
        // progress.
        let nodes = status.nodes.enumerated()
            .sorted { (Self.rank($0.element), $0.offset) < (Self.rank($1.element), $1.offset) }.map(\.element)
        let rows =
            nodes.count > maxRows ? SimilarWaits.groups(of: nodes) { Self.kind(of: $0, now) } : nodes.map { [$0] }
        for group in rows.prefix(maxRows) {
            // The node that has been in this state longest stands for its group.
            let node = group.min { $0.since ?? now < $1.since ?? now } ?? group[0]
            let name = node.node + (group.count > 1 ? " +\(group.count - 1)" : "")
            table.add([TextTable.Cell(name)] + cells(node, now).dropFirst())
        }
        var lines = head
        if status.total > 0, status.task == nil || !nodes.isEmpty {
            lines += table.render(width: width, color: false).split(separator: "\n").map(String.init)
        }
        if rows.count > maxRows { lines.append("and \(rows.dropFirst(maxRows).joined().count) more") }
        // The terminal cannot redraw rows that have scrolled away, so the lines for the user replace the table's.
        let free = max(1, size.rows - 1)
        var shownNeeds = needs
        while style.rows(of: shownNeeds) > free - 1 { shownNeeds.removeLast() }
        if shownNeeds.count < needs.count, !shownNeeds.isEmpty {
            shownNeeds[shownNeeds.count - 1] = TerminalText.truncated("and more: see `evenkeel status`", to: width)
        }
        return lines.prefix(free - style.rows(of: shownNeeds)).map { TerminalText.truncated($0, to: width) }
            + shownNeeds
    }

    private func actionItems(_ now: Instant) -> [UserActionItem] {
        guard let commands else { return [] }
        var items = status.nodes.filter { $0.mayHang(at: now) }.map { node in
            let activity = node.runningStep?.text(at: now) ?? node.wait?.reason ?? ""
            let command = commands.forSlowWork(on: node.node, maySkip: node.isRequired != true)
            return UserActionItem.hanging(node.node, activity: activity.description, output: [], command: command)
        }
        if let running = status.task, let step = running.runningStep, step.mayHang(at: now) {
            let command = commands.forSlowWork(on: running.task.name, maySkip: !running.task.upgradesAPIServer)
            items.append(
                .hanging(running.task.title, activity: step.text(at: now).description, output: [], command: command)
            )
        }
        return items
            + status.nodes.filter { $0.phase == .failed }.map { node -> UserActionItem in
                let cause = tracker.failures[node.node] ?? ""
                return UserActionItem(
                    summary: "\(node.node) failed",
                    cause: cause.description,
                    text: "\(node.node) failed: \(cause)",
                    commands: [UserActionItem.Command(purpose: "details", text: commands.logs(of: node.node))]
                )
            }
    }

    /// Returns the table's first line. Its most important parts come first, because a narrow terminal cuts off the end.
    private func headline(_ now: Instant) -> String {
        let left = status.isDelayed(at: now) ? nil : estimator.text(at: now, done: status.done, of: status.total)
        let elapsed = DurationFormatter.text(.seconds(now.since(status.startedAt).components.seconds))
        let done: String? = status.total > 0 ? "\(status.done) of \(status.total) nodes done" : nil
        let state: String? = status.isStopping == true ? "STOPPING" : nil
        let parts: [String?] = [
            state, title, status.versionStep?.text ?? done, left?.description, "started \(elapsed) ago",
        ]
        return parts.compactMap(\.self).joined(separator: "   ")
    }

    private func waiting(_ now: Instant) -> [String] {
        if let wait = tracker.wait(at: now) {
            return ["\(wait.reason) (\(Self.age(wait.since, now)) so far)"]
        }
        return status.wait.map { ["\($0.reason) (\(Self.age($0.since, now)) so far)"] } ?? []
    }

    private func runningTask(_ now: Instant) -> [String] {
        guard let running = status.task, let activity = running.activity(at: now) else { return [] }
        // The text of a running step already has its name.
        let hasName = running.task.machine == nil && running.runningStep != nil
        return [TerminalText.sanitized(hasName ? "\(activity)" : "\(running.task.title): \(activity)")]
    }

    private func cells(_ node: NodeRunStatus, _ now: Instant) -> [TextTable.Cell] {
        let state = node.step.map { "\(node.phase.label): \($0)" } ?? node.phase.label
        let isLeaving = node.phase == .admitted || node.phase == .draining
        let time = node.since.map { DurationFormatter.text(.seconds(max(0, now.since($0).components.seconds))) }
        var wait = node.wait.map { "\($0.reason) (for \(Self.age($0.since, now)))" }
        if let step = node.runningStep { wait = step.headline }
        if node.phase == .skipped, node.isCordoned { wait = "stays cordoned" }
        return [node.node, state, isLeaving ? podsLeft(node) : "-", time ?? "-", wait ?? ""].map { TextTable.Cell($0) }
    }

    /// Formats the remaining pods as `2 of 5`.
    private func podsLeft(_ node: NodeRunStatus) -> String {
        guard let left = node.podsLeft else { return "?" }
        return "\(left) of \(max(left, tracker.maxPodsByNode[node.node] ?? left))"
    }

    private static func age(_ since: Instant, _ now: Instant) -> String {
        DurationFormatter.text(.seconds(max(0, now.since(since).components.seconds)))
    }

    private static func kind(of node: NodeRunStatus, _ now: Instant) -> String? {
        if node.phase == .failed || node.mayHang(at: now) { return nil }
        return
            "\(node.phase) \(node.isCordoned) \(node.step ?? "") \(node.wait.map { SimilarWaits.kind(of: $0.reason) } ?? "")"
    }

    private static func rank(_ node: NodeRunStatus) -> Int {
        switch node.phase {
        case .failed: 0
        case .admitted, .draining, .inMaintenance, .verifying, .returning: 1
        case .pending: 2
        case .returned, .recovered, .skipped: 3
        }
    }
}
