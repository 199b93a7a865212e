package import ClusterModel

/// Requires that the owners of pods and volumes show the health that they showed before the run.
///
/// A database pod is often Ready long before its data is in sync. Its PDB then allows the next eviction too early.
package enum DataOwnerVerdict {
    /// What the API shows of an owner now.
    package enum Health: Sendable {
        case cells([HealthCell])
        case unreadable(error: String)

        /// Empty if the owner cannot be read, or shows no health.
        package var cells: [HealthCell] { if case .cells(let cells) = self { cells } else { [] } }
    }

    package static let fix: LocalizableMessage =
        "raise timeouts.recover to wait longer, or abort and plan again if you changed the cluster on purpose"

    /// Returns why the owner's pods must stay where they are. Nil if nothing speaks against their eviction.
    ///
    /// - Parameter nodes: the nodes with its data that are about to start.
    package static func problem(
        of owner: DataOwner,
        _ health: Health,
        leaving nodes: Set<String>,
        in run: RunView
    ) -> LocalizableMessage? {
        if case .unreadable(let error) = health { return "the health query for \(owner) failed (\(error))" }
        if health.cells.isEmpty, !owner.name.isEmpty { return "Evenkeel can no longer read the health of \(owner)" }
        // The copies on a dead node are lost already, and its removal is the repair.
        let losesCopies = !run.spec.returnsNodes && nodes.contains { run.cluster?.node($0)?.ready == true }
        if losesCopies, let bad = health.cells.first(where: \.isBad) {
            return
                "\(bad.text), and permanently removing a node now would lose the data replicas it holds (to only move its pods, use `evenkeel drain`)"
        }
        return run.recorded.ownerHealthBefore.problem(in: health.cells)
    }

    /// Returns the owner that must be healthy before the pod's eviction.
    ///
    /// While some of its pods are missing, their PDB decides. Waiting for the owner could then block the drain that
    /// the missing pods wait for.
    package static func owner(guarding id: PodID, in run: RunView) -> DataOwner? {
        guard let cluster = run.cluster, let pod = cluster.pod(id), pod.isHealthy,
            let owner = cluster.snapshot.dataOwner(of: pod)
        else { return nil }
        let isComplete = run.recorded.healthyPodsAtWaveStart.allSatisfy { workload, before in
            cluster.healthyPods[workload, default: 0] >= before || !owns(owner, workload, in: cluster.snapshot)
        }
        return isComplete ? owner : nil
    }

    private static func owns(_ owner: DataOwner, _ workload: WorkloadID, in cluster: Cluster) -> Bool {
        let above = cluster.workloads[workload]?.owner
        return workload.namespace == owner.namespace
            && (above?.kind ?? workload.kind, above?.name ?? workload.name) == (owner.kind, owner.name)
    }
}
