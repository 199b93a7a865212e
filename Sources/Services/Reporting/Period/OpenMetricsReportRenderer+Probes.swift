extension OpenMetricsReportRenderer {
    static func probes(_ report: AvailabilityReport, _ cluster: (String, String), _ text: inout OpenMetricsWriter) {
        let probes = report.probes.map { (Self.labels($0, cluster), $0) }
        text.gauge(
            "evenkeel_probe_availability_ratio",
            unit: "ratio",
            "Fraction of probed time during which the probe succeeded."
        ) {
            probes.compactMap { labels, probe in probe.figures.availability.map { (labels, $0) } }
        }
        text.gauge("evenkeel_probe_down_seconds", unit: "seconds", "Seconds of downtime measured by the probe.") {
            probes.map { ($0, $1.figures.secondsDown) }
        }
        text.gauge(
            "evenkeel_probe_unobserved_seconds",
            unit: "seconds",
            "Seconds in the period not covered by the probe."
        ) {
            probes.map { ($0, $1.figures.secondsUnobserved) }
        }
        text.gauge("evenkeel_probe_looks", unit: nil, "Number of probe attempts in the period.") {
            probes.flatMap { labels, probe in resultCounts(probe).map { (labels + [("found", $0)], $1) } }
        }
        text.gauge("evenkeel_probe_latency_seconds", unit: "seconds", "Probe latency at this quantile.") {
            probes.flatMap { labels, probe in latencies(probe).map { (labels + [("part", $0)], $1) } }
        }
    }

    /// Returns the metric labels of a probe. They include its source and interval, so changing either starts a new
    /// series.
    private static func labels(
        _ probe: AvailabilityReport.ProbeStatistics,
        _ cluster: (String, String)
    ) -> [(String, String)] {
        let parts = probe.workload.split(separator: "/", maxSplits: 1).map(String.init)
        return [
            cluster, ("namespace", parts.first ?? ""), ("workload", parts.last ?? ""), ("probe", probe.name),
            ("source", probe.source), ("interval", "\(ReportNumberFormatter.ratio(probe.secondsInterval))s"),
        ]
    }

    private static func resultCounts(_ probe: AvailabilityReport.ProbeStatistics) -> [(String, Double)] {
        guard let counts = probe.attempts else { return [] }
        return [
            ("good", Double(counts.succeeded)), ("failed", Double(counts.failed)), ("missed", Double(counts.missed)),
        ]
    }

    private static func latencies(_ probe: AvailabilityReport.ProbeStatistics) -> [(String, Double)] {
        guard let latency = probe.attempts?.latency else { return [] }
        return [
            ("0.5", latency.secondsP50), ("0.9", latency.secondsP90), ("0.99", latency.secondsP99),
            ("1", latency.secondsLongest),
        ]
    }
}
