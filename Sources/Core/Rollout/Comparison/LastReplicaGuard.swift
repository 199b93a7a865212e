import ClusterModel

/// Keeps a workload's last healthy pod from being evicted, because maintenance might have broken the uncordoned nodes.
/// The protection ends once each of them has started a pod.
struct LastReplicaGuard {
    private var healthy: [WorkloadID: Int]
    private let isTesting: Bool

    /// Counts the healthy pods of each workload, without the pods that are being evicted.
    ///
    /// - Parameters:
    ///   - leaving: the pods that the run has evicted, by UID. The cluster might still show them as healthy.
    ///   - node: the node under test. Its pods do not count, because they might still fail.
    init(_ cluster: WatchedClusterCache, leaving: [String: PodID], testing node: String?) {
        (healthy, isTesting) = (cluster.healthyPods, node != nil)
        for pod in node.map(cluster.pods) ?? [] where !pod.isBatch { count(evictionOf: pod) }
        for (uid, id) in leaving {
            if let pod = cluster.pod(id), pod.uid == uid { count(evictionOf: pod) }
        }
    }

    func isLast(_ pod: Pod) -> Bool {
        guard pod.isHealthy, !pod.isBatch, let workload = pod.workload else { return false }
        // On a node under test, even a successor that is Ready first might not be reached.
        if pod.startsFirst || pod.waitsForReplacement, !isTesting { return false }
        return healthy[workload, default: 0] <= 1
    }

    mutating func count(evictionOf pod: Pod) {
        if pod.isHealthy, let workload = pod.workload { healthy[workload, default: 0] -= 1 }
    }
}
