import ClusterModel

/// Evenkeel cannot read the replica count of some kinds, such as CloneSet. This type estimates it by counting pods.
///
/// The estimate drops if a lost pod is not replaced within one minute. An autoscaler might have removed that pod. Pods
/// evicted by the run lower it only if their controller is unknown. Such a controller might never replace them.
struct DesiredReplicaCountEstimator: Sendable {
    private(set) var wanted: [WorkloadID: Int] = [:]
    /// For each workload: the times when pods disappeared without an eviction by this run.
    private var podLossTimes: [WorkloadID: [Instant]] = [:]
    /// The pods of these workloads just before the watch failed. The next snapshot shows which pods have disappeared
    /// since.
    var podsBeforeWatchLoss: [Pod] = []

    private static let replacementTimeout: Duration = .seconds(60)

    /// Records the workload's current number of pods, and raises its estimated replicas if necessary.
    mutating func recordCount(_ pods: Int, of workload: WorkloadID, hasNewPod: Bool = false) {
        if pods >= wanted[workload, default: 0] {
            wanted[workload] = pods
            podLossTimes[workload] = nil
        } else if hasNewPod, podLossTimes[workload]?.isEmpty == false {
            podLossTimes[workload]?.removeFirst()
        }
    }

    /// Restores the workload's estimated replica count, `pods`, after a resume. Only `present` pods exist now. The
    /// missing pods must be back by `end`, or the estimate is lowered.
    mutating func restoreCount(_ pods: Int, of workload: WorkloadID, present: Int, until end: Instant) {
        if pods <= present { return }
        wanted[workload] = pods
        podLossTimes[workload] = Array(
            repeating: end + (Duration.zero - Self.replacementTimeout),
            count: pods - present
        )
    }

    /// Records that a pod of the workload has disappeared at `instant`.
    ///
    /// - Parameter missing: how many pods the workload lacks now. At most this many losses are recorded.
    mutating func recordLoss(podOf workload: WorkloadID, of missing: Int, at instant: Instant) {
        if podLossTimes[workload, default: []].count < missing { podLossTimes[workload, default: []].append(instant) }
    }

    /// Gives controllers more time to replace lost pods. While the watch was down, the API server might have been down
    /// too.
    mutating func extendDeadlines(by watchDowntime: Duration) {
        if watchDowntime > .zero { podLossTimes = podLossTimes.mapValues { $0.map { $0 + watchDowntime } } }
    }

    mutating func forget(_ workload: WorkloadID) { (wanted[workload], podLossTimes[workload]) = (nil, nil) }

    /// Lowers the estimated replicas by one for each lost pod that was not replaced in time. The run then no longer
    /// waits for these pods.
    ///
    /// - Returns: the workloads whose estimate was lowered.
    mutating func expireLosses(until now: Instant) -> [WorkloadID] {
        if podLossTimes.isEmpty { return [] }
        var changed: [WorkloadID] = []
        for (workload, instants) in podLossTimes {
            let recent = instants.filter { now.since($0) < Self.replacementTimeout }
            if recent.count == instants.count { continue }
            wanted[workload, default: 0] -= instants.count - recent.count
            podLossTimes[workload] = recent.isEmpty ? nil : recent
            changed.append(workload)
        }
        return changed
    }
}
