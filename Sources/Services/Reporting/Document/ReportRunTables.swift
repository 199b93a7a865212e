import Rollout

/// The tables of the appendix that list the runs, the notices of their steps, and their tasks.
struct ReportRunTables {
    let report: AvailabilityReport

    private typealias Table = Document.Table

    var runs: [Document.Block] {
        let rows = report.runs.withPaths("runs").map { path, run -> [ReportText] in
            let style: TextStyle =
                run.state == .finished ? .good : run.state.isActive || run.state == .paused ? .plain : .bad
            let origin = ReportText.list([.name(run.id), .name(run.startedBy)])
            return [
                .detailed(.message(run.title), [origin] + remarks(on: run, at: path)),
                .result(.words(run.state.rawValue), style), .time(run.startedAt, hasSeconds: true),
                .list(["\(run.doneNodeCount)", "\(run.totalNodeCount)"], separator: "/"),
                .number(.duration(run.seconds), at: path + ".seconds"), .count(run.evictions, at: path + ".evictions"),
            ]
        }
        let headings = ["Work", "State", "Began", "Nodes", "Took", "Pods moved"]
        return Table(caption: "What was done", headings: headings, textColumns: 3, rows: rows).blocks
    }

    private func remarks(on run: AvailabilityReport.Run, at path: String) -> [ReportText] {
        var remarks: [ReportText] =
            (run.approvals ?? []).map { .message($0.text) } + (run.reason.map { [.message($0)] } ?? [])
        let skipped = run.skippedEntries.map {
            ReportText.list([.name($0.node), .explanation($0.reason)], separator: "")
        }
        if !skipped.isEmpty { remarks.append("skipped: \(ReportText.first(10, of: skipped))") }
        remarks += [run.unfinishedText, run.unprovenText].compactMap(\.self)
        remarks += run.evidence?.texts(hasProbes: !report.probes.isEmpty) ?? []
        for inMaintenance in [false, true] {
            let periods = (run.nodesNotReady ?? []).withPaths(path + ".nodesNotReady")
                .filter { $0.row.inMaintenance == inMaintenance }.sorted { $0.row.seconds > $1.row.seconds }
            if periods.isEmpty { continue }
            let items = periods.map { path, period -> ReportText in
                "\(name: period.node) (\(ReportText.number(.duration(period.seconds), at: path + ".seconds")))"
            }
            let list = ReportText.first(5, of: items)
            let when = inMaintenance ? "during" : "outside"
            remarks.append(.words("nodes NotReady \(when) maintenance: …", [list]))
        }
        return remarks
    }

    var notices: [Document.Block] {
        let rows = report.runs.flatMap { run in
            (run.notices ?? []).map { notice -> [ReportText] in
                [
                    ReportText.verbatim(notice.step).with(.name(run.id)), .verbatim(notice.text),
                    .names(notice.nodes, limit: notice.nodes.count),
                ]
            }
        }
        let headings = ["Step", "Notice", "Nodes"]
        return Table(caption: "Step notices", headings: headings, textColumns: 3, rows: rows).titledBlocks
    }

    var changes: [Document.Block] {
        let rows = report.runs.flatMap { run in
            (run.changes ?? []).map { line -> [ReportText] in
                [
                    (line.change.name.map(ReportText.name) ?? .words(line.change.kind.title)).with(.name(run.id)),
                    line.change.before.map(ReportText.verbatim) ?? .empty,
                    line.change.after.map(ReportText.verbatim) ?? .empty,
                    .names(line.nodes, limit: line.nodes.count),
                ]
            }
        }
        let headings = ["Part", "Before the run", "After the run", "Nodes"]
        return Table(caption: "Machine changes", headings: headings, textColumns: 4, rows: rows).titledBlocks
    }

    /// The steps that run once, and the external hosts.
    var tasks: [Document.Block] {
        let rows = report.runs.withPaths("runs").flatMap { path, run in
            (run.tasks ?? []).withPaths(path + ".tasks").map { row(of: $1, in: run, at: $0) }
        }
        let (title, headings) = ("External hosts and run-once steps", ["Work", "State", "Step", "Began", "Took"])
        return Table(caption: title, headings: headings, textColumns: 4, rows: rows).titledBlocks
    }

    private func row(of task: BetweenWavesTaskSummary, in run: AvailabilityReport.Run, at path: String) -> [ReportText]
    {
        let style: TextStyle = task.state == .done ? .good : task.needsAttention ? .bad : .plain
        let took = ReportText.number(.duration(task.seconds), at: path + ".seconds")
        return [
            ReportText.verbatim(task.label).with(.name(run.id), task.reason.map(ReportText.message)),
            .result(.words(task.state.label), style), .verbatim(task.stepsText),
            task.startedAt.map { ReportText.time($0, hasSeconds: true) } ?? .empty,
            task.startedAt == nil ? .empty : took,
        ]
    }
}
