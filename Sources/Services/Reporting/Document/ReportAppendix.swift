import Availability

/// The sections of a report that are for engineers: every workload, outage, run and node, with exact times.
struct ReportAppendix {
    let report: AvailabilityReport

    private typealias Table = Document.Table
    /// A table with more rows than `maxRows` lists only the `longestRows` longest.
    private static let (maxRows, longestRows) = (60, 20)

    var sections: [Document.Section] {
        let work = ReportRunTables(report: report)
        let steps = Table("Durations by step", ReportColumns.steps, report.steps.withPaths("steps"))
        let probes = Table("External probes", ReportColumns.probes, report.probes.withPaths("probes"))
        return [
            .init(
                title: "What was down",
                blocks: allWorkloads + workloads + timeBetweenOutages + controlPlane + outages + notes + gaps
            ),
            .init(
                title: "Incident durations",
                blocks: [.chart { IncidentLengthChart(incidents: report.incidents, page: $0).markup }]
            ),
            .init(title: "What was done", blocks: work.runs + work.notices + nodes + work.changes + work.tasks),
            .init(title: "Nodes over time", blocks: report.runs.withPaths("runs").flatMap { phases(of: $1, at: $0) }),
            .init(
                title: "Readiness of affected workloads",
                blocks: [.chart { ReportCharts(report: report, page: $0).readiness }]
            ),
            .init(
                title: "Error budget over time",
                blocks: [.chart { ReportCharts(report: report, page: $0).errorBudgets }]
            ),
            .init(title: "Durations by step", blocks: steps.blocks),
            .init(title: "External probes", blocks: probes.blocks),
            .init(title: "Definitions", blocks: [.definitions(Self.definitions)]),
        ]
    }

    private var workloads: [Document.Block] {
        let (affected, others) = (report.affectedWorkloads, report.unaffectedWorkloads)
        let (unseen, isSeen) = (others.withoutData.count, !affected.isEmpty || !others.healthy.isEmpty)
        let columns = ReportColumns.workloads(of: report)
        var blocks = table("Downtime by workload", columns, affected) { $0.figures.secondsDown }
        if affected.isEmpty {
            blocks.append(
                .note(
                    isSeen
                        ? "No workload was seen to be down or to have fewer healthy pods than its PDB requires."
                        : "No workload data."
                )
            )
        } else if !others.healthy.isEmpty {
            blocks.append(.note("All other workloads stayed healthy, according to health checks."))
        }
        if isSeen, report.hasTimeWithoutData {
            blocks.append(
                .note("Data is missing for part of this period, so problems during those gaps would not appear here.")
            )
        }
        if unseen > 0, isSeen { blocks.append(.note("Workloads without data: \(unseen)")) }
        return blocks
    }

    /// The headline with the workloads that the customer's pages do not count.
    private var allWorkloads: [Document.Block] {
        guard report.contracted?.otherIncidents.isEmpty == false else { return [] }
        let down = ReportText.duration(report.overall.measured.secondsDown, at: "overall.measured.secondsDown")
        let share = ReportText.number(
            .availability(report.overall.measured.availability),
            at: "overall.measured.availability"
        )
        return [
            .note(
                """
                Across all workloads, including those without an SLO, total downtime was \(down) and availability was \
                \(share).
                """
            )
        ]
    }

    private var timeBetweenOutages: [Document.Block] {
        guard let mean = report.totals.mtbf, mean > 0 else { return [] }
        return [
            .note(
                "Mean time between outages of a workload: \(ReportText.duration(mean, at: "totals.mtbf"))"
            )
        ]
    }

    private var controlPlane: [Document.Block] {
        guard let api = report.controlPlane, api.figures.secondsObserved > 0 else { return [] }
        return Table("Control plane", ReportColumns.api, [(path: "controlPlane", row: api)]).blocks
    }

    private var outages: [Document.Block] {
        var rows: [[ReportText]] = []
        for (path, incident) in report.incidents.withPaths("incidents") {
            for (outagePath, outage) in incident.outages.withPaths(path + ".outages") {
                let kind = ReportText.words(outage.excluded ? "excluded" : outage.planned ? "planned" : "unplanned")
                let probe: ReportText? = outage.probe.map { "seen by probe \(name: $0)" }
                rows.append([
                    ReportText.name(outage.affected).with(.name(incident.id)), .time(outage.from, hasSeconds: true),
                    outage.reasons.reportText.with(kind, probe),
                    .number(.duration(outage.seconds), at: outagePath + ".seconds"),
                ])
            }
        }
        let headings = ["Outage and incident", "Began", "Cause", "Lasted"]
        return Table(caption: "All outages", headings: headings, textColumns: 3, rows: rows).titledBlocks
    }

    private var notes: [Document.Block] {
        let rows = report.incidents.flatMap { incident in
            incident.notes.map { note -> [ReportText] in
                let parts = [note.cause, note.action, note.ticket].compactMap(\.self).map(ReportText.verbatim)
                let exclusion: ReportText? = note.excludedBy.map { "excluded by \(name: $0)" }
                return [
                    .name(incident.id), ReportText.list(parts).with(exclusion), .name(note.author), .time(note.at),
                ]
            }
        }
        let headings = ["Incident ID", "Note", "Author", "Written"]
        return Table(caption: "Notes", headings: headings, textColumns: 4, rows: rows).titledBlocks
    }

    private var gaps: [Document.Block] {
        guard report.hasTimeWithoutData else { return [] }
        let gaps = report.observation.gaps
        let rows = gaps.prefix(Self.maxRows).map { gap -> [ReportText] in
            [.time(gap.from, hasSeconds: true), .time(gap.to, hasSeconds: true)]
        }
        let table = Table(caption: "Gaps in the data", headings: ["Began", "Ended"], textColumns: 2, rows: rows)
        return table.titledBlocks + (gaps.count > rows.count ? [.note("See the JSON report for the full list.")] : [])
    }

    private var nodes: [Document.Block] {
        let moved = report.nodes.withPaths("nodes").filter {
            $0.row.secondsOutOfService > 0 || $0.row.figures.outages > 0
        }
        return table("Nodes", ReportColumns.nodes, moved, showsCaption: true) {
            max($0.secondsOutOfService, $0.figures.secondsDown)
        }
    }

    private func phases(of run: AvailabilityReport.Run, at path: String) -> [Document.Block] {
        let moved = run.maintenances.withPaths(path + ".services").filter { $0.row.outOfService > 0 }
        if moved.isEmpty { return [] }
        let times = table("Time breakdown by node", ReportColumns.maintenances(of: run), moved) { $0.outOfService }
        return [.chart { GanttChart(run: run, page: $0).markup }] + times
    }

    private func table<Row>(
        _ caption: String,
        _ columns: [ReportColumn<Row>],
        _ rows: [(path: String, row: Row)],
        showsCaption: Bool = false,
        length: (Row) -> Double
    ) -> [Document.Block] {
        let isCut = rows.count > Self.maxRows
        let shown = isCut ? Array(rows.sorted { length($0.row) > length($1.row) }.prefix(Self.longestRows)) : rows
        var table = Table(caption, columns, shown)
        table.showsCaption = showsCaption
        return table.blocks
            + (isCut ? [.note("Only the longest are shown. See the JSON report for the full list.")] : [])
    }

    private static let definitions: [(term: ReportText, meaning: ReportText)] = [
        ("Down", "a workload has desired replicas but no healthy pod, or one of its probes fails"),
        ("Below PDB", "fewer pods are healthy than a PodDisruptionBudget requires"),
        ("Availability", "observed uptime divided by total observed time"),
        ("Observed", "the part of the period with health data; the rest counts as neither up nor down"),
        ("Control plane", "the API server, polled every second during a run or watch"),
        ("Mean time to repair", "mean observed duration of resolved outages"),
        ("Error budget", "the downtime that the objective allows in the evaluated period"),
        ("Out of service", "time during which a node was cordoned by Evenkeel or an operator"),
        (
            "work",
            """
            time from the end of the drain until the node is back in service; in the table, this includes reboot and \
            verification
            """
        ),
        ("reboot", "the reboot itself, excluding any preparation in the same step"),
    ]
}
