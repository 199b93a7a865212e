/// Limits on evictions that apply even if the PDB allows more.
extension Cluster {
    /// How many pods of the workload must stay healthy, whatever its PDB allows: a majority if it might need a quorum,
    /// and otherwise one.
    package func minHealthyPods(inWorkloadOf pod: Pod) -> Int {
        guard pod.mayBeReplica, !pod.startsFirst, let workload = pod.workload,
            !leaderStatefulSets.contains(defaultBudgetOwner(of: workload))
        else { return 0 }
        return quorumMemberCount(of: workload).map { $0 / 2 + 1 } ?? 1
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

    /// True if the workloads under one disruption limit are the members of one system, and might need a majority. They
    /// are three or more single-pod workloads of one kind, such as the monitors of Ceph.
    ///
    /// - Parameter budget: nil for Evenkeel's default limit.
    package func formQuorum(_ members: some Collection<WorkloadID>, under budget: DisruptionBudget?) -> Bool {
        // A PDB for a whole namespace says nothing about how its pods belong together.
        guard let first = members.first, members.count > 2, budget?.managingOperator?.guardsQuorum != false,
            budget?.selector?.isEmpty != true
        else { return false }
        return members.allSatisfy { $0.kind == first.kind && workloads[$0]?.replicas == 1 }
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
