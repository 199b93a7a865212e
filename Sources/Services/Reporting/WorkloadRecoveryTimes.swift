import Availability
import ClusterModel
package import Rollout

/// Finds in the samples of a run when workloads were healthy again. The run itself records that later, or never if it stops.
package struct WorkloadRecoveryTimes: Sendable {
    private var samples: [WorkloadID: [RunHealthSample]] = [:]
    private var owners = PodOwnerResolver([])

    package init(_ samples: [RunHealthSample] = []) { add(samples) }

    /// - Parameter new: samples in the order of their time.
    package mutating func add(_ new: [RunHealthSample]) {
        let count = samples.count
        for sample in new {
            if case .workload(let id) = sample.subject { samples[id, default: []].append(sample) }
        }
        if samples.count > count { owners = PodOwnerResolver(samples.keys.sorted()) }
    }

    /// Ends each recovery of the node when the samples show its workloads healthy, if that is earlier.
    package func shortening(_ original: NodeTimeline) -> NodeTimeline {
        var node = original
        for (index, span) in node.spans.enumerated() where span.part == .recovery {
            let uncordon = span.interval.start
            guard let cordon = node.outOfServicePeriods.last(where: { $0.interval.start <= uncordon })?.interval.start,
                let end = end(for: Set(node.evictedPodsByUID.values), cordon: cordon, uncordon: uncordon)
            else { continue }
            node.spans[index].interval.end = min(end, span.interval.end)
        }
        node.spans.removeAll(where: \.interval.isEmpty)
        return node
    }

    /// Returns when the workloads of these pods were as healthy as at `cordon`, from `uncordon` on. Nil if no sample
    /// shows that. If no pod has a known workload, all workloads count.
    private func end(for pods: Set<PodID>, cordon: Instant, uncordon: Instant) -> Instant? {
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
