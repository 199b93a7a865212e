import Availability
import ClusterModel
import Rollout

/// The runs and playbook steps of a period.
extension AvailabilityHistory {
    func runs(in window: TimeRange, about focus: ReportScope) -> [AvailabilityReport.Run] {
        let owners = PodOwnerResolver(knownWorkloads)
        return listedRuns(in: window).compactMap { account in
            let timelines = account.nodeTimelines.filter { focus.includes(node: $0.name) }
            return focus.isNode && timelines.isEmpty ? nil : account.summary(timelines, about: focus, owners)
        }
    }

    func steps(in window: TimeRange, about focus: ReportScope) -> [AvailabilityReport.PlaybookStepStatistics] {
        let times = listedRuns(in: window).flatMap {
            $0.nodeTimelines.filter { focus.includes(node: $0.name) }.flatMap(\.stepTimes)
        }
        .filter { window.containsInstant($0.interval.end) }
        return Dictionary(grouping: times, by: \.report.name).sorted { $0.key < $1.key }.map(Self.step)
    }

    private static func step(
        _ name: String,
        _ times: [NodeTimeline.StepTiming]
    ) -> AvailabilityReport.PlaybookStepStatistics {
        let lengths = times.map(\.interval.duration).sorted()
        return AvailabilityReport.PlaybookStepStatistics(
            name: name,
            count: times.count,
            failed: times.count { $0.report.outcome == .failed },
            retries: times.reduce(0) { $0 + max(0, $1.report.attempts - 1) },
            secondsMean: (ReliabilityMetrics.mean(lengths) ?? .zero).seconds,
            secondsMedian: lengths[(lengths.count - 1) / 2].seconds,
            secondsLongest: lengths[lengths.count - 1].seconds
        )
    }
}

extension ReportScope {
    var isNode: Bool { if case .nodes = self { true } else { false } }

    var isEverything: Bool { if case .everything = self { true } else { false } }

    func includes(workload id: WorkloadID) -> Bool {
        switch self {
        case .everything: true
        case .nodes: false
        case .workloads(let matches): matches(id)
        }
    }

    func includes(node: String) -> Bool { if case .nodes(let names) = self { names.contains(node) } else { true } }

    /// True if the report covers this eviction or deletion of a pod. A report can be limited to one node or to some
    /// workloads.
    func includes(_ pod: PodID, on node: String, _ owners: PodOwnerResolver) -> Bool {
        switch self {
        case .everything: true
        case .nodes(let names): names.contains(node)
        case .workloads(let matches): owners.owner(of: pod).map(matches) ?? false
        }
    }
}
