import Availability
import ClusterModel

extension AvailabilityReport {
    /// The availability of a workload as measured by an external probe.
    package struct ProbeStatistics: Hashable, Sendable, Codable {
        /// The probed workload, as `NAMESPACE/NAME`.
        package var workload: String
        package var name: String
        /// The kind of probe: `http`, `tcp`, `command`, `prometheus` or `api`.
        package var source: String
        /// True if the probe checks the cluster's own API.
        var isControlPlane: Bool { source == "api" }
        /// The time between two probe attempts.
        package var secondsInterval: Double
        /// Availability figures in which an outage lasts from the first failed attempt to the next successful one.
        package var figures: AvailabilityStatistics
        /// The upper bound of the downtime, in seconds. Each outage is counted from the last successful probe before it
        /// to the first one after it.
        package var secondsDownAtMost: Double
        /// For comparison with the probe: the workload's downtime in seconds according to the readiness of its pods.
        /// Nil if the readiness was not recorded.
        package var secondsDownByReadiness: Double?
        package var outages: [Outage]
        /// The numbers of the probe's attempts, by result. Nil if no counts were recorded for this probe.
        package var attempts: ProbeAttemptCounts?

        private enum CodingKeys: String, CodingKey {
            case workload, name, source, secondsInterval, figures, secondsDownAtMost, secondsDownByReadiness, outages
            case attempts = "looks"
        }
    }

    package struct ProbeAttemptCounts: Hashable, Sendable, Codable {
        package var succeeded: Int
        package var failed: Int
        /// The number of attempts that could not be made, because of an error on the computer that runs the probe.
        package var missed: Int
        /// The response times of the successful attempts. Nil if there were none.
        package var latency: ProbeLatency?

        private enum CodingKeys: String, CodingKey {
            case succeeded = "good"
            case failed, missed, latency
        }
    }

    /// Response times, to the microsecond. Each percentile can be up to 0.8 % too high.
    package struct ProbeLatency: Hashable, Sendable, Codable {
        package var secondsP50: Double
        package var secondsP90: Double
        package var secondsP99: Double
        package var secondsLongest: Double
    }
}

extension AvailabilityReport.ProbeStatistics {
    /// Computes the report's figures for one probe. `ready` is the workload's availability according to pod readiness,
    /// for comparison.
    init(_ record: ProbeMeasurements, in window: TimeRange, maintenance: [TimeRange], ready: AvailabilityTotals?) {
        // Extend each maintenance by one probe interval, because the probe sees the end of an outage that much later.
        // This delay must not count as unplanned downtime.
        let maintenance = maintenance.map { $0.extended(by: record.id.interval) }
        self.init(
            workload: record.id.workload,
            name: record.id.name,
            source: record.id.source,
            secondsInterval: record.id.interval.seconds,
            figures: AvailabilityReport.AvailabilityStatistics(
                AvailabilityTotals(own: record.timeline, window: window, maintenance: maintenance)
            ),
            secondsDownAtMost: record.maxPossibleDowntime(record.timeline.outages(in: window)).seconds,
            secondsDownByReadiness: ready?.downtime.seconds,
            outages: AvailabilityReport.outages(of: record.timeline, in: window, maintenance),
            attempts: record.counts.map(AvailabilityReport.ProbeAttemptCounts.init)
        )
    }
}

extension AvailabilityReport.ProbeAttemptCounts {
    init(_ resultCounts: ProbeResultCounts) {
        succeeded = resultCounts.good
        failed = resultCounts.failed
        missed = resultCounts.missed
        latency = AvailabilityReport.ProbeLatency(resultCounts.latency)
    }
}

extension AvailabilityReport.ProbeLatency {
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

extension AvailabilityReport {
    static func outages(of seen: HealthTimeline, in window: TimeRange, _ maintenance: [TimeRange]) -> [Outage] {
        let planned = seen.plannedOutages(until: window.end, by: maintenance)
        return seen.outages(in: window).map { Outage($0, isPlanned: $0.isPlanned(in: planned)) }
    }
}

extension AvailabilityHistory {
    func probes(in window: TimeRange, about focus: ReportScope) -> [AvailabilityReport.ProbeStatistics] {
        (probes.filter { !$0.id.isControlPlane } + [ControlPlaneHistory.probe(among: probes)].compactMap(\.self))
            .compactMap { record in
                let id = knownWorkloads.first {
                    "\($0.namespace)/\($0.name)" == record.id.workload && workloads[$0] != nil
                }
                guard record.timeline.dataPoints.contains(where: { $0.at < window.end }),
                    focus.includes(record.id.workload)
                else {
                    return nil
                }
                let ready = id.map { tallyOfPods(of: $0, in: window) }
                let planned =
                    record.id.isControlPlane
                    ? controlPlane.plannedTime : id.map { plannedOutageIntervals(of: $0) } ?? []
                var statistics = AvailabilityReport.ProbeStatistics(
                    record,
                    in: window,
                    maintenance: planned,
                    ready: ready
                )
                if record.id.isControlPlane { statistics.outages = statistics.outages.map(withCause(ofAPIOutage:)) }
                return statistics
            }
    }

    private func withCause(ofAPIOutage original: AvailabilityReport.Outage) -> AvailabilityReport.Outage {
        guard let start = Instant(text: original.from),
            let known = controlPlane.outages.first(where: { $0.time.containsInstant(start) })
        else { return original }
        var outage = original
        outage.reasons = [known.reason]
        guard let run = known.run, let subject = known.reason.subject else { return outage }
        if known.reason.code == .task {
            outage.duringTask = AvailabilityReport.TaskDuringOutage(run: run, task: subject)
        } else {
            outage.cause = AvailabilityReport.OutageCause(run: run, node: subject)
        }
        return outage
    }
}

extension ReportScope {
    /// True if the report covers the workload. It is given as `NAMESPACE/NAME`, because a probe does not record the
    /// kind.
    func includes(_ workload: String) -> Bool {
        switch self {
        case .everything: return true
        case .nodes: return false
        case .workloads(let matches): return workload.contains("/") && matches(WorkloadID(probed: workload))
        }
    }
}
