/// Limits on evictions that apply even if the PDB allows more.
extension Cluster {
    /// How many pods of the workload must stay healthy, whatever its PDB allows. A workload with a quorum needs a
    /// majority. An admission webhook needs one pod if drains depend on it.
    package func minHealthyPods(inWorkloadOf pod: Pod) -> Int {
        guard let workload = pod.workload, !leaderStatefulSets.contains(defaultBudgetOwner(of: workload)) else {
            return 0
        }
        if let members = quorumMemberCount(of: workload) { return members / 2 + 1 }
        return webhooks.contains { !$0.scope.isEmpty && $0.isServed(by: pod) } ? 1 : 0
    }

    /// How many pods of a workload may be evicted at once. Can be fewer than the PDB allows, for example to keep a
    /// quorum.
    package func maxConcurrentEvictions(allowedByPDB allowed: Int, healthy: Int, workloadOf pod: Pod) -> Int {
        allowed < 2 ? allowed : min(allowed, max(1, healthy - minHealthyPods(inWorkloadOf: pod)))
    }

    /// The replica count of a workload that might need a quorum, such as a StatefulSet with three or more pods. Nil
    /// otherwise.
    package func quorumMemberCount(of workload: WorkloadID) -> Int? {
        guard workload.mayKeepReplicas, !workload.hasInterchangeablePods, workload.kind != WorkloadID.serviceKind,
            let members = workloads[workload]?.replicas, members > 2
        else { return nil }
        return members
    }

    /// True if the pod has a volume that no other node can reach, so that it returns to its node after each drain.
    package func isTiedToNodeByVolume(_ pod: Pod) -> Bool {
        volumes(of: pod).contains { volume in
            !volume.nodeAffinity.isEmpty
                && !nodes.contains { node in node.name != pod.node && volume.nodeAffinity.contains { $0.matches(node) }
                }
        }
    }
}
