import ClusterModel
import Rollout

/// Finds in the samples of a run when workloads were healthy again. The run itself records that later, or never if it stops.
struct WorkloadRecoveryTimes: Sendable {
    private var samples: [WorkloadID: [RunHealthSample]] = [:]
    private var owners = PodOwnerResolver([])

    init(_ samples: [RunHealthSample] = []) { add(samples) }

    /// - Parameter new: samples in the order of their time.
    mutating func add(_ new: [RunHealthSample]) {
        let count = samples.count
        for sample in new {
            if case .workload(let id) = sample.subject { samples[id, default: []].append(sample) }
        }
        if samples.count > count { owners = PodOwnerResolver(samples.keys.sorted()) }
    }

    /// Returns when the workloads of these pods were as healthy as at `cordon`, from `uncordon` on. Nil if no sample
    /// shows that. If no pod has a known workload, all workloads count.
    func end(for pods: Set<PodID>, cordon: Instant, uncordon: Instant) -> Instant? {
        let own = Set(pods.compactMap(owners.owner(of:))).compactMap { samples[$0] }
        var end: Instant?
        for series in own.isEmpty ? Array(samples.values) : own {
            let before = series.last { $0.at <= cordon && $0.observed }?.healthy ?? .max
            let later = series[(series.lastIndex { $0.at <= uncordon } ?? 0)...]
            guard let healthy = later.first(where: { $0.observed && $0.healthy >= min(before, $0.wanted) }) else {
                return nil
            }
            end = max(end ?? uncordon, healthy.at)
        }
        return end
    }
}
