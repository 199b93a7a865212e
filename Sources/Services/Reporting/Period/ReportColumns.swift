/// The columns of the report's tables of workloads, nodes, steps and probes, for the terminal and the pages.
enum ReportColumns {
    /// If the report has objectives, only they show an availability, because each has its own terms.
    static func workloads(of report: AvailabilityReport) -> [ReportColumn<AvailabilityReport.Workload>] {
        let availability: ReportColumn<AvailabilityReport.Workload> = .figure(
            "AVAILABLE",
            "Availability",
            at: "figures.availability"
        ) { .availability($0.figures.knownAvailability) }
        let downtime: [ReportColumn<AvailabilityReport.Workload>] = [
            .name("WORKLOAD", "Workload") { $0.workload }, .extraName("KIND", "Kind") { $0.kind },
            .figure("DOWN", "Down", at: "figures.secondsDown", alarm: .bad) { .duration($0.figures.secondsDown) },
            .figure("UNPLANNED", "Unplanned", at: "figures.secondsDownUnplanned") {
                .duration($0.figures.secondsDownUnplanned)
            },
            .figure("OUTAGES", "Outages", at: "figures.outages") { .count($0.figures.outages) },
            .figure("MTTR", "Mean time to repair", at: "figures.mttr", isExtra: true) { .duration($0.figures.mttr) },
            .figure("BELOW PDB", "Below PDB", at: "figures.secondsBelowBudget", isExtra: true, alarm: .warning) {
                .duration($0.figures.secondsBelowBudget)
            },
        ]
        return downtime + (report.objectives.isEmpty ? [availability] : []) + [
            .figure("DATA", "Observed", at: "figures.coverage") { .coverage($0.figures.coverage ?? 0) }
        ]
    }

    static var nodes: [ReportColumn<AvailabilityReport.Node>] {
        [
            .name("NODE", "Node") { $0.node }, .extraName("ZONE", "Zone") { $0.zone ?? "" },
            .figure("OUT", "Out of service", at: "secondsOutOfService") { .duration($0.secondsOutOfService) },
            .figure("MAINTAINED", "Maintenances", at: "services") { .count($0.maintenanceCount) },
            .figure("FAILED", "Failed", at: "failed", alarm: .bad) { .count($0.failed) },
            .figure("NOT READY", "Not Ready", at: "figures.secondsDown") { .duration($0.figures.secondsDown) },
            .figure("UNPLANNED", "Unplanned", at: "figures.secondsDownUnplanned", isExtra: true) {
                .duration($0.figures.secondsDownUnplanned)
            },
        ]
    }

    /// The columns for the maintenance phases of each node of a run.
    static func maintenances(of run: AvailabilityReport.Run) -> [ReportColumn<AvailabilityReport.NodeMaintenance>] {
        [
            .name("NODE", "Node") { $0.node },
            .word("STATE", "State") { run.nodeStateLabel(for: $0) },
            .figure("OUT", "Out of service", at: "outOfService") { .duration($0.outOfService) },
            .figure("DRAIN", "drain", at: "drain", isExtra: true) { .duration($0.drain) },
            .figure("WORK", "work", at: "service", isExtra: true) { .duration($0.service) },
            .figure("REBOOT", "reboot", at: "reboot", isExtra: true) { .duration($0.reboot) },
            .figure("VERIFY", "verify", at: "verify", isExtra: true) { .duration($0.verify) },
            .figure("RETURN", "return", at: "return", isExtra: true) { .duration($0.return) },
            .figure("RECOVERY", "recovery", at: "recovery", isExtra: true) { .duration($0.recovery) },
            .figure("PODS", "Pods moved", at: "evictions") { .count($0.evictions) },
        ]
    }

    static var steps: [ReportColumn<AvailabilityReport.PlaybookStepStatistics>] {
        [
            .name("STEP", "Step") { $0.name }, .figure("TIMES", "Times", at: "count") { .count($0.count) },
            .figure("FAILED", "Failed", at: "failed", alarm: .bad) { .count($0.failed) },
            .figure("RETRIES", "Retries", at: "retries") { .count($0.retries) },
            .figure("MEDIAN", "Median", at: "secondsMedian") { .duration($0.secondsMedian) },
            .figure("MEAN", "Mean", at: "secondsMean") { .duration($0.secondsMean) },
            .figure("LONGEST", "Longest", at: "secondsLongest") { .duration($0.secondsLongest) },
        ]
    }

    /// The columns for the availability of the cluster's API.
    static var api: [ReportColumn<AvailabilityReport.ProbeStatistics>] {
        [
            .name("", "Control plane") { _ in "API" },
            .figure("AVAILABLE", "Availability", at: "figures.availability") {
                .availability($0.figures.knownAvailability)
            },
            .figure("DATA", "Observed", at: "figures.coverage", isExtra: true) { .coverage($0.figures.coverage ?? 0) },
            .figure("DOWN", "Down", at: "figures.secondsDown", alarm: .bad) { .duration($0.figures.secondsDown) },
            .figure("OUTAGES", "Outages", at: "figures.outages") { .count($0.figures.outages) },
        ]
    }

    /// The checks of each probe. The outages that it has seen are a part of its workload's figures.
    static var probes: [ReportColumn<AvailabilityReport.ProbeStatistics>] {
        [
            .name("PROBED", "Workload") { $0.workload }, probe,
            .figure("GOOD", "Successful checks", at: "looks.good") {
                $0.attempts.map { .count($0.succeeded) } ?? .duration(nil)
            },
            .figure("FAILED", "Failed checks", at: "looks.failed", alarm: .bad) {
                $0.attempts.map { .count($0.failed) } ?? .duration(nil)
            },
            .figure("P50", "P50", at: "looks.latency.secondsP50", isExtra: true) {
                .latency($0.attempts?.latency?.secondsP50)
            },
            .figure("P99", "P99", at: "looks.latency.secondsP99", isExtra: true) {
                .latency($0.attempts?.latency?.secondsP99)
            },
            .figure("DATA", "Observed", at: "figures.coverage") { .coverage($0.figures.coverage ?? 0) },
        ]
    }

    /// The column with the probe's name. A page also shows the probe's source and interval.
    private static var probe: ReportColumn<AvailabilityReport.ProbeStatistics> {
        ReportColumn(
            terminalColumn: .left("PROBE", mayShrink: true),
            heading: "Probe",
            cell: { probe, path in
                let interval = ReportText.number(.duration(probe.secondsInterval), at: path + ".secondsInterval")
                return ReportText.tinted(.name(probe.name), .dim).with(.list([.name(probe.source), interval]))
            }
        )
    }
}
