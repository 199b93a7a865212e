import ClusterModel
import Execution
import Planning
import Reporting
import Rollout

/// The table that stands below a run's lines on a terminal: how far it is, how long it takes, and what waits for what.
struct RunProgressTable: Hashable, Sendable {
    var standing: RunStatus
    /// `Upgrade to v1.36.2`; nil for the drain of one node.
    var title: String?
    var estimate: TimeEstimate?
    var watch = RunProgressTracker()

    /// The table as it is to be seen at this moment; no line is wider than the terminal, and there are fewer than it has
    /// rows.
    func lines(at now: Instant, in size: TerminalSize) -> [String] {
        // A terminal may wrap a line that fills its last column.
        let width = max(1, size.columns - 1)
        let head = [headline(now)] + waiting(now)
        let room = max(1, size.rows - 3 - head.count)
        var table = TextTable([
            .left("NODE", mayShrink: true), .left("STATE", mayShrink: true), .right("PODS LEFT"), .right("FOR"),
            .left("WAITS FOR", mayShrink: true),
        ])
        // What has gone wrong, then what is at work, is worth a row most.
        let nodes = standing.nodes.enumerated()
            .sorted { (Self.rank($0.element), $0.offset) < (Self.rank($1.element), $1.offset) }.map(\.element)
        for node in nodes.prefix(room) { table.add(cells(node, now)) }
        var lines = head
        lines += table.render(width: width, color: false).split(separator: "\n").map(String.init)
        if nodes.count > room { lines.append("and \(nodes.count - room) more nodes") }
        return lines.prefix(max(1, size.rows - 1)).map { TerminalText.cut($0, to: width) }
    }

    /// What matters most stands first, as a narrow terminal cuts the end.
    private func headline(_ now: Instant) -> String {
        let left = RemainingTimeEstimator(estimate: estimate, start: standing.start)
            .text(at: now, done: standing.done, of: standing.total)
        let elapsed = DurationFormatter.text(.seconds(now.since(standing.startedAt).components.seconds))
        let parts = [
            title, "\(standing.done) of \(standing.total) nodes done", left, "started \(elapsed) ago",
        ]
        return parts.compactMap(\.self).joined(separator: "   ")
    }

    private func waiting(_ now: Instant) -> [String] {
        if let wait = watch.wait(at: now) { return ["waits for \(Self.age(wait.since, now)) already: \(wait.reason)"] }
        return standing.wait.map { ["waits for \(Self.age($0.since, now)) already: \($0.reason)"] } ?? []
    }

    private func cells(_ node: NodeRunStatus, _ now: Instant) -> [TextTable.Cell] {
        let state = node.step.map { "\(node.phase.shown): \($0)" } ?? node.phase.shown
        let isLeaving = node.phase == .admitted || node.phase == .draining
        let time = node.since.map { DurationFormatter.text(.seconds(max(0, now.since($0).components.seconds))) }
        let work = node.work.flatMap { $0.isSlow(at: now) || $0.isBlocked ? $0.text(at: now) : $0.output.last }
        let wait = node.work == nil ? node.wait.map { "\($0.reason) (for \(Self.age($0.since, now)))" } : work
        return [node.node, state, isLeaving ? podsLeft(node) : "-", time ?? "-", wait ?? ""].map { TextTable.Cell($0) }
    }

    /// `2 of 5`.
    private func podsLeft(_ node: NodeRunStatus) -> String {
        guard let left = node.podsLeft else { return "?" }
        return "\(left) of \(max(left, watch.pods[node.node] ?? left))"
    }

    private static func age(_ since: Instant, _ now: Instant) -> String {
        DurationFormatter.text(.seconds(max(0, now.since(since).components.seconds)))
    }

    private static func rank(_ node: NodeRunStatus) -> Int {
        switch node.phase {
        case .failed: 0
        case .admitted, .draining, .servicing, .verifying, .returning: 1
        case .waiting: 2
        case .returned, .recovered, .skipped: 3
        }
    }
}
