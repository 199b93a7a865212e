import ClusterModel
import Operations
import PlanModel
import Reporting
import Rollout

/// All runs and drains that are recorded on the computer that runs Evenkeel, the newest first.
struct RecordedRunList {
    struct ListedRun: Encodable, Sendable {
        var run: String
        var cluster: String
        var startedAt: String
        var startedBy: String
        var plan: String
        var state: RunState
        var reason: String?
        var nodesDone: Int
        var nodesTotal: Int
        var lastEventAt: String?
        /// The run's title, such as `Upgrade to v1.36.2`.
        var title: String
    }

    let entries: [ListedRun]

    init(_ histories: [RunHistory]) {
        entries = histories.sorted { $0.record.startedAt > $1.record.startedAt }.map(Self.entry)
    }

    private static func entry(_ history: RunHistory) -> ListedRun {
        let report = RunStatusReport(history)
        return ListedRun(
            run: report.run,
            cluster: report.cluster,
            startedAt: report.startedAt,
            startedBy: report.startedBy,
            plan: report.plan,
            state: report.state,
            reason: report.reason?.description,
            nodesDone: report.nodesDone,
            nodesTotal: report.nodesTotal,
            lastEventAt: history.events.last.map { "\($0.at)" },
            title: history.plan.request.title.description
        )
    }

    /// Renders a table with one line for each run.
    func text(_ style: TextLayoutOptions) -> String {
        if entries.isEmpty { return "no runs" }
        var table = TextTable([
            .left("STARTED"), .left("WHAT"), .left("STATE"), .right("NODES"), .left("BY", isExtra: true),
            .left("CLUSTER", isExtra: true), .left("WHY", mayShrink: true), .left("RUN"),
        ])
        for entry in entries {
            let cells = [
                Instant(text: entry.startedAt).map(style.clock.dateAndTime) ?? entry.startedAt, entry.title,
                entry.state.rawValue,
                "\(entry.nodesDone) of \(entry.nodesTotal)", entry.startedBy, entry.cluster, entry.reason ?? "",
                entry.run,
            ]
            table.add(cells.map { TextTable.Cell($0) })
        }
        return String(table.render(width: style.width, color: style.usesColor).dropLast())
    }
}
