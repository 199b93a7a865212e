package import ClusterModel

/// Identifies a probe that measures a workload from outside.
package struct ProbeID: Hashable, Sendable, Comparable {
    /// The workload, as `NAMESPACE/NAME`.
    package var workload: String
    package var name: String
    /// The kind of probe: `http`, `tcp`, `command`, `prometheus` or `api`.
    package var source: String
    /// The time between two probes.
    package var interval: Duration

    /// True if the probe measures the cluster's own API, not a workload.
    package var isControlPlane: Bool { source == "api" }

    package init(workload: String, name: String, source: String, interval: Duration) {
        self.workload = workload
        self.name = name
        self.source = source
        self.interval = interval
    }

    package static func < (left: ProbeID, right: ProbeID) -> Bool {
        (left.workload, left.name, left.source, left.interval)
            < (right.workload, right.name, right.source, right.interval)
    }
}

/// The counts of probe results over a few minutes.
package struct ProbeResultCounts: Hashable, Sendable {
    package var start: Instant
    package var good = 0
    package var failed = 0
    package var missed = 0
    /// The latencies of the successful probes.
    package var latency = LatencyHistogram()

    package init(start: Instant) {
        self.start = start
    }

    package mutating func count(_ result: ProbeResult) {
        switch result {
        case .good(let latency):
            good += 1
            self.latency.record(latency)
        case .failed: failed += 1
        case .missed: missed += 1
        }
    }

    package static func + (left: ProbeResultCounts, right: ProbeResultCounts) -> ProbeResultCounts {
        var sum = left
        sum.start = min(left.start, right.start)
        sum.good += right.good
        sum.failed += right.failed
        sum.missed += right.missed
        sum.latency = left.latency + right.latency
        return sum
    }
}

/// The measurements of one probe in a report's period, merged from all processes that ran the probe.
package struct ProbeMeasurements: Hashable, Sendable {
    package var id: ProbeID
    /// The probe's results over time: `healthy` is 1 while the probe succeeds, and 0 while it fails.
    package var timeline: HealthTimeline
    /// For each outage start: the time since the probe's last success. The real outage might have begun that much
    /// earlier.
    package var timesSinceLastSuccess: [Instant: Duration]
    /// The counts of the probe's results. Nil if the results were not counted.
    package var counts: ProbeResultCounts?

    /// Merges the results that several processes recorded for one probe. `sources` has one chronological list for each
    /// process.
    package init(_ id: ProbeID, sources: [[ProbeStatusPeriod]], counts: ProbeResultCounts? = nil) {
        self.id = id
        self.counts = counts
        timeline = sources.isEmpty ? HealthTimeline([]) : .merged(sources.map(HealthTimeline.init(probed:)))
        timesSinceLastSuccess = Dictionary(
            sources.joined().filter { !$0.isUp }.map { ($0.start, $0.sinceLastSuccess) },
            uniquingKeysWith: min
        )
    }

    /// Returns an upper bound for the total duration of these outages. Assumes that each outage already began at the
    /// last successful probe before it.
    package func maxPossibleDowntime(_ outages: [Outage]) -> Duration {
        outages.reduce(.zero) { $0 + $1.downtime + timesSinceLastSuccess[$1.start, default: .zero] }
    }
}

extension HealthTimeline {
    fileprivate init(probed spans: [ProbeStatusPeriod]) {
        var steps: [DataPoint] = []
        for span in spans {
            if let last = steps.last, !last.observed, last.at == span.start { steps.removeLast() }
            steps.append(DataPoint(at: span.start, healthy: span.isUp ? 1 : 0, wanted: 1))
            steps.append(DataPoint(at: span.end, healthy: 0, wanted: 0, observed: false))
        }
        self.init(steps)
    }
}
