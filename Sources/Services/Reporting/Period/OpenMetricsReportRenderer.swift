import Rollout

/// A period's report as OpenMetrics text, for Prometheus's textfile collector or a scrape.
package enum OpenMetricsReportRenderer {
    package static func render(_ report: AvailabilityReport) -> String {
        var text = OpenMetricsWriter()
        let cluster = ("cluster", report.cluster)
        let workloads = report.workloads.map { workload in
            let parts = workload.workload.split(separator: "/", maxSplits: 1).map(String.init)
            let labels = [
                cluster, ("namespace", parts.first ?? ""), ("kind", workload.kind), ("workload", parts.last ?? ""),
            ]
            return LabeledStatistics(labels: labels, figures: workload.figures)
        }
        let nodes = report.nodes.map { node in
            LabeledStatistics(labels: [cluster, ("node", node.node), ("zone", node.zone ?? "")], figures: node.figures)
        }
        period(report, cluster, &text)
        incidents(report, cluster, &text)
        figures("workload", workloads, &text)
        budgets(workloads, &text)
        figures(
            "control_plane",
            report.controlPlane.map { [LabeledStatistics(labels: [cluster], figures: $0.figures)] } ?? [],
            &text
        )
        probes(report, cluster, &text)
        figures("node", nodes, &text)
        text.gauge(
            "evenkeel_node_out_of_service_seconds",
            unit: "seconds",
            "Seconds that the node was out of service during maintenance runs."
        ) {
            zip(nodes, report.nodes).map { ($0.labels, $1.secondsOutOfService) }
        }
        objectives(report, cluster, &text)
        runs(report, cluster, &text)
        return text.finished
    }

    private struct LabeledStatistics {
        var labels: [(String, String)]
        var figures: AvailabilityReport.AvailabilityStatistics
    }

    private static func period(
        _ report: AvailabilityReport,
        _ cluster: (String, String),
        _ text: inout OpenMetricsWriter
    ) {
        let labels = [cluster, ("period", report.period.name)]
        text.gauge("evenkeel_period_seconds", unit: "seconds", "Length of the reporting period, in seconds.") {
            [(labels, report.period.seconds)]
        }
        text.gauge(
            "evenkeel_period_unobserved_seconds",
            unit: "seconds",
            "Seconds in the period for which there is no data."
        ) {
            [(labels, report.observation.secondsUnobserved)]
        }
        text.gauge("evenkeel_period_coverage_ratio", unit: "ratio", "Fraction of the period that was observed.") {
            [(labels, report.overall.coverage ?? 0)]
        }
        text.gauge("evenkeel_change_failure_ratio", unit: "ratio", "Fraction of node maintenance attempts that failed.")
        {
            report.changes.failureRate.map { [([cluster], $0)] } ?? []
        }
    }

    private static func figures(_ thing: String, _ subjects: [LabeledStatistics], _ text: inout OpenMetricsWriter) {
        text.gauge(
            "evenkeel_\(thing)_availability_ratio",
            unit: "ratio",
            "Fraction of observed time without an outage."
        ) {
            subjects.compactMap { subject in subject.figures.availability.map { (subject.labels, $0) } }
        }
        text.gauge(
            "evenkeel_\(thing)_coverage_ratio",
            unit: "ratio",
            "Fraction of the period with data, not counting time in which the object did not exist."
        ) {
            subjects.map { ($0.labels, $0.figures.coverage ?? 0) }
        }
        text.gauge("evenkeel_\(thing)_down_seconds", unit: "seconds", "Seconds of downtime in the period.") {
            subjects.flatMap { subject in
                [
                    (subject.labels + [("planned", "true")], subject.figures.secondsDownPlanned),
                    (subject.labels + [("planned", "false")], subject.figures.secondsDownUnplanned),
                ]
            }
        }
        text.gauge("evenkeel_\(thing)_outages", unit: nil, "Number of outages in the period.") {
            subjects.flatMap { subject in
                [
                    (subject.labels + [("planned", "true")], Double(subject.figures.outagesPlanned)),
                    (subject.labels + [("planned", "false")], Double(subject.figures.outagesUnplanned)),
                ]
            }
        }
        text.gauge(
            "evenkeel_\(thing)_mean_time_to_repair_seconds",
            unit: "seconds",
            "Mean duration of resolved outages."
        ) {
            subjects.compactMap { subject in subject.figures.mttr.map { (subject.labels, $0) } }
        }
        text.gauge(
            "evenkeel_\(thing)_unobserved_seconds",
            unit: "seconds",
            "Seconds in the period for which there is no data."
        ) {
            subjects.map { ($0.labels, $0.figures.secondsUnobserved) }
        }
    }

    private static func budgets(_ workloads: [LabeledStatistics], _ text: inout OpenMetricsWriter) {
        text.gauge(
            "evenkeel_workload_below_budget_seconds",
            unit: "seconds",
            "Seconds during which the workload had fewer healthy pods than a PodDisruptionBudget requires."
        ) {
            workloads.map { ($0.labels, $0.figures.secondsBelowBudget) }
        }
    }

    private static func runs(_ report: AvailabilityReport, _ cluster: (String, String), _ text: inout OpenMetricsWriter)
    {
        text.gauge("evenkeel_run_duration_seconds", unit: "seconds", "Duration of a run.") {
            report.runs.map { ([cluster, ("run", $0.id), ("state", $0.state.rawValue)], $0.seconds) }
        }
        text.gauge("evenkeel_run_nodes", unit: nil, "Number of nodes in a run, by outcome.") {
            report.runs.flatMap { run -> [OpenMetricsWriter.Value] in
                let states = [("returned", run.returned), ("failed", run.failed)]
                let open = ("open", run.nodes - run.returned - run.failed)
                return (states + [open]).map { ([cluster, ("run", run.id), ("state", $0)], Double($1)) }
            }
        }
        text.gauge("evenkeel_run_waves_finished", unit: nil, "Number of completed waves in a run.") {
            report.runs.map { ([cluster, ("run", $0.id)], Double($0.waves.count(where: \.finished))) }
        }
        text.gauge("evenkeel_run_evictions", unit: nil, "Number of pods that a run moved.") {
            report.runs.map { ([cluster, ("run", $0.id)], Double($0.evictions)) }
        }
        text.gauge("evenkeel_step_mean_seconds", unit: "seconds", "Mean duration of a playbook step.") {
            report.steps.map { ([cluster, ("step", $0.name)], $0.secondsMean) }
        }
    }
}
