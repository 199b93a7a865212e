package import ClusterModel

/// What a `HealthWatcher` knows about the present.
package struct LiveClusterState: Sendable {
    /// The end of the data that this process has stored. Nil if it has stored nothing yet.
    package var recordedUntil: Instant?
    /// Nil while the cluster cannot be watched.
    package var workloadsDown: [WorkloadID]?
    /// As `NAMESPACE/NAME`.
    package var workloadsWithFailingProbe: Set<String> = []
    /// The nodes that a run or `evenkeel drain` has cordoned, each with the time at which the cordon was first seen.
    package var cordonedByEvenkeelSince: [String: Instant]

    /// The workloads without a healthy pod or with a failing probe. Nil if nothing is known.
    package var downCount: Int? {
        if workloadsDown == nil, workloadsWithFailingProbe.isEmpty { return nil }
        let byPods = (workloadsDown ?? []).map { "\($0.namespace)/\($0.name)" }
        return byPods.count + workloadsWithFailingProbe.subtracting(byPods).count
    }
}
