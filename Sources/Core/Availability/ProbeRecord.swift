package import ClusterModel

/// What measured a workload from outside.
package struct ProbeID: Hashable, Sendable, Comparable {
    /// `NAMESPACE/NAME`
    package var workload: String
    package var name: String
    /// `http`, `tcp`, `command`, `prometheus` or `api`.
    package var source: String
    /// Between two looks.
    package var interval: Duration

    /// The cluster's own API, and no workload.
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

/// The looks of some minutes.
package struct ProbeResultCounts: Hashable, Sendable {
    package var start: Instant
    package var good = 0
    package var failed = 0
    package var missed = 0
    /// Of the good ones.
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

/// What a probe measured in a window, put together from everybody who looked.
package struct ProbeRecord: Hashable, Sendable {
    package var id: ProbeID
    /// One healthy of one wanted while it is up.
    package var timeline: HealthTimeline
    /// By the begin of each time down, how long before it the last good look was.
    package var timesSinceLastSuccess: [Instant: Duration]
    /// Nil where looks are not counted.
    package var counts: ProbeResultCounts?

    /// - Parameter sources: the times of each process that looked, each in the order of time.
    package init(_ id: ProbeID, sources: [[ProbeUpOrDownPeriod]], counts: ProbeResultCounts? = nil) {
        self.id = id
        self.counts = counts
        timeline = sources.isEmpty ? HealthTimeline([]) : .merged(sources.map(HealthTimeline.init(probed:)))
        timesSinceLastSuccess = Dictionary(
            sources.joined().filter { !$0.isUp }.map { ($0.start, $0.sinceLastSuccess) },
            uniquingKeysWith: min
        )
    }

    /// The most that these outages can have lasted: each from the last good look before it.
    package func maxPossibleDowntime(_ outages: [Outage]) -> Duration {
        outages.reduce(.zero) { $0 + $1.down + timesSinceLastSuccess[$1.start, default: .zero] }
    }
}

extension HealthTimeline {
    fileprivate init(probed spans: [ProbeUpOrDownPeriod]) {
        var steps: [Step] = []
        for span in spans {
            if let last = steps.last, !last.observed, last.at == span.start { steps.removeLast() }
            steps.append(Step(at: span.start, healthy: span.isUp ? 1 : 0, wanted: 1))
            steps.append(Step(at: span.end, healthy: 0, wanted: 0, observed: false))
        }
        self.init(steps)
    }
}
