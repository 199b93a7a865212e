import Availability
import ClusterModel

extension PeriodReport {
    /// What a workload looked like from outside.
    package struct Probe: Hashable, Sendable, Codable {
        /// `NAMESPACE/NAME`
        package var workload: String
        package var name: String
        /// `http`, `tcp`, `command`, `prometheus` or `api`.
        package var source: String
        /// Of the cluster's own API.
        var isControlPlane: Bool { source == "api" }
        /// Between two looks.
        package var secondsInterval: Double
        /// From the first failed look to the first good one after it.
        package var figures: AvailabilityStatistics
        /// From the last good look before to the first good one after: no outage can have been longer.
        package var secondsDownAtMost: Double
        /// The same workload's downtime by its ready pods, where those were counted.
        package var secondsDownByReadiness: Double?
        package var outages: [Outage]
        /// Absent where looks are not counted.
        package var attempts: ProbeAttemptCounts?

        private enum CodingKeys: String, CodingKey {
            case workload, name, source, secondsInterval, figures, secondsDownAtMost, secondsDownByReadiness, outages
            case attempts = "looks"
        }
    }

    package struct ProbeAttemptCounts: Hashable, Sendable, Codable {
        package var succeeded: Int
        package var failed: Int
        /// That went wrong on our side.
        package var missed: Int
        /// Of the good ones, how long the answer took; absent where there was none.
        package var latency: Latency?

        private enum CodingKeys: String, CodingKey {
            case succeeded = "good"
            case failed, missed, latency
        }
    }

    /// Each of the first three at most 0.8 % too long, to the microsecond.
    package struct Latency: Hashable, Sendable, Codable {
        package var secondsP50: Double
        package var secondsP90: Double
        package var secondsP99: Double
        package var secondsLongest: Double
    }
}

extension PeriodReport.Probe {
    /// - Parameter ready: by the same workload's ready pods.
    init(_ record: ProbeRecord, in window: Interval, maintenance: [Interval], ready: AvailabilityTotals?) {
        // It notices the end of an outage with its next look.
        let maintenance = maintenance.map { $0.extended(by: record.id.interval) }
        self.init(
            workload: record.id.workload,
            name: record.id.name,
            source: record.id.source,
            secondsInterval: record.id.interval.seconds,
            figures: PeriodReport.AvailabilityStatistics(
                AvailabilityTotals(own: record.timeline, window: window, maintenance: maintenance)
            ),
            secondsDownAtMost: record.maxPossibleDowntime(record.timeline.outages(in: window)).seconds,
            secondsDownByReadiness: ready?.down.seconds,
            outages: PeriodReport.outages(of: record.timeline, in: window, maintenance),
            attempts: record.counts.map(PeriodReport.ProbeAttemptCounts.init)
        )
    }
}

extension PeriodReport.ProbeAttemptCounts {
    init(_ looks: ProbeResultCounts) {
        succeeded = looks.good
        failed = looks.failed
        missed = looks.missed
        latency = PeriodReport.Latency(looks.latency)
    }
}

extension PeriodReport.Latency {
    init?(_ latency: LatencyHistogram) {
        guard let median = latency.percentile(0.5), let p90 = latency.percentile(0.9),
            let p99 = latency.percentile(0.99)
        else { return nil }
        secondsP50 = Self.seconds(median)
        secondsP90 = Self.seconds(p90)
        secondsP99 = Self.seconds(p99)
        secondsLongest = Self.seconds(latency.longest)
    }

    private static func seconds(_ duration: Duration) -> Double {
        let parts = duration.components
        return Double(parts.seconds * 1_000_000 + parts.attoseconds / 1_000_000_000_000) / 1_000_000
    }
}

extension PeriodReport {
    static func outages(of seen: HealthTimeline, in window: Interval, _ maintenance: [Interval]) -> [Outage] {
        let planned = seen.plannedOutages(until: window.end, by: maintenance)
        return seen.outages(in: window).map { outage in
            Outage(
                from: outage.start.description,
                to: outage.end.description,
                seconds: outage.down.seconds,
                planned: outage.isPlanned(in: planned),
                over: outage.isOver
            )
        }
    }
}

extension AvailabilityHistory {
    func probes(in window: Interval, about focus: ReportScope) -> [PeriodReport.Probe] {
        probes.compactMap { record in
            let id = knownWorkloads.first { "\($0.namespace)/\($0.name)" == record.id.workload && workloads[$0] != nil }
            guard record.timeline.steps.contains(where: { $0.at < window.end }), focus.includes(record.id.workload)
            else {
                return nil
            }
            let ready = id.map { tally(of: $0, in: window) }
            let planned = record.id.isControlPlane ? controlPlaneMaintenance : id.map { maintenance(of: $0) } ?? []
            return PeriodReport.Probe(record, in: window, maintenance: planned, ready: ready)
        }
    }
}

extension ReportScope {
    /// - Parameter workload: `NAMESPACE/NAME`; a probe does not know the kind.
    fileprivate func includes(_ workload: String) -> Bool {
        switch self {
        case .everything: return true
        case .node: return false
        case .workloads(let matches):
            let parts = workload.split(separator: "/", maxSplits: 1).map(String.init)
            return parts.count == 2 && matches(WorkloadID(kind: "", namespace: parts[0], name: parts[1]))
        }
    }
}
