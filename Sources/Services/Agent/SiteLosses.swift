import ClusterModel
import Operations
import Reporting
import Rollout

/// What worked at a site before an order, and does not work now.
struct SiteLosses {
    var down: Set<String> = []
    /// These count only if the next check finds them too: workloads that lack some pods, and probes that have failed once.
    var degraded: Set<String> = []
}

extension SiteLosses {
    /// Compares the workloads with the baseline of the order's run.
    mutating func addWorkloads(of cluster: Cluster, after run: RunHistory) {
        for (id, isDown) in run.timeline.view.lostWorkloads(in: cluster) {
            if isDown { down.insert(id.reportedName) } else { degraded.insert(id.reportedName) }
        }
    }

    /// Adds the outages that were measured between two checks. One that maintenance has caused counts only while it lasts.
    ///
    /// - Parameter before: the measurements just before the run. They also have the probes that only Prometheus sends.
    mutating func addOutages(
        in recorded: AvailabilityReport,
        after run: RunHistory,
        before: AvailabilityReport?,
        includesEnded: Bool
    ) {
        func key(_ probe: AvailabilityReport.ProbeStatistics) -> String { "\(probe.workload) \(probe.name)" }
        let baseline = run.recorded
        let workloads = Set(baseline.healthyPodsAtWaveStart.filter { $0.value > 0 }.keys.map(\.reportedName))
        let measured = (before?.probes ?? []).filter { $0.outages.isEmpty && $0.figures.secondsObserved > 0 }
        let probes = Set((baseline.baseline?.services ?? []).map(\.name) + measured.map(key))
        let outages =
            recorded.workloads.filter { workloads.contains($0.workload) }.map { ($0.workload, $0.outages) }
            + recorded.probes.filter { probes.contains(key($0)) }.map { ("\($0.workload) (probe)", $0.outages) }
        down.formUnion(outages.filter { $0.1.contains { !$0.over || includesEnded && !$0.planned } }.map(\.0))
    }
}

extension WorkloadID {
    fileprivate var reportedName: String { "\(namespace)/\(name)" }
}
