import ClusterModel
import PlanModel

/// Explains why a pod's volumes allow no other node. The explanation is nil if the volumes are not the cause.
struct VolumePinningDiagnosis {
    let explanation: (why: LocalizableMessage, fix: LocalizableMessage)?

    init(_ indexed: IndexedCluster, _ pod: Pod, on index: Int) {
        explanation = Self.explain(indexed, pod, on: index)
    }

    private static func explain(
        _ indexed: IndexedCluster,
        _ pod: Pod,
        on index: Int
    ) -> (LocalizableMessage, LocalizableMessage)? {
        if pod.claims.isEmpty { return nil }
        switch PVCSchedulabilityCheck(indexed.cluster).problem(of: pod) {
        case .missing(let claim):
            return ("its PVC \(claim) does not exist", "create PVC \(claim), or remove it from the pod")
        case .unbound(let claim):
            return ("its PVC \(claim) is not bound", "check the events of PVC \(claim)")
        case .inUse(let claim):
            return (
                "its ReadWriteOncePod PVC \(claim) is in use by another pod",
                "use \(claim) from only one pod, or make it ReadWriteMany"
            )
        case nil: break
        }
        let nodes = indexed.cluster.nodes
        let requirements = SchedulingRequirements(of: pod)
        let others = nodes.indices.filter {
            $0 != index && indexed.isSchedulable[$0] && requirements.areMet(by: nodes[$0])
        }
        let volumes = indexed.cluster.volumes(of: pod)
        guard !others.isEmpty,
            let tied = volumes.first(where: { volume in !others.contains { volume.allows(nodes[$0]) } })
        else { return nil }
        if tied.isLocal {
            return (
                "\(indexed.cluster.wording.volume) \(tied.claim) is local to \(nodes[index].name), and the "
                    + "\(others.count, "other eligible node") cannot reach it",
                localVolumeFix(tied.claim, indexed, pod, on: nodes[index].name)
            )
        }
        if tied.binding == .waitsForPod {
            return (
                "the StorageClass cannot provision a volume for PVC \(tied.claim) on the \(others.count, "other eligible node") "
                    + "that the pod could otherwise use",
                "add a node where the StorageClass can provision volumes, or widen its allowed topologies"
            )
        }
        let problem: LocalizableMessage =
            "\(indexed.cluster.wording.volume) \(tied.claim) is not reachable from the \(others.count, "other eligible node")"
        let keys = Set(tied.nodeAffinity.flatMap(\.matchExpressions).map(\.key)).union(tied.topology.keys)
        let missing: String = keys.filter { key in others.allSatisfy { nodes[$0].labels[key] == nil } }.sorted()
            .joined(separator: ", ")
        return (
            missing.isEmpty ? problem : "\(problem). The volume can only be used on nodes with the label \(missing)",
            "add a node that can reach the volume, or move its data"
        )
    }

    /// Returns advice for a pod with a local volume. Removing the node destroys the volume. The advice might then be to
    /// copy the data from other replicas.
    private static func localVolumeFix(
        _ claim: ClaimID,
        _ indexed: IndexedCluster,
        _ pod: Pod,
        on node: String
    ) -> LocalizableMessage {
        let hasSiblings = indexed.cluster.pods.contains { other in
            other.id != pod.id && other.id.namespace == pod.id.namespace && other.owner == pod.owner
                && !other.isFinished && !other.claims.isEmpty && !other.claims.contains(claim.name)
        }
        guard !indexed.letsPodsWait, let owner = pod.owner, hasSiblings else {
            return "move the data to a volume that other nodes can reach"
        }
        return
            "if the other pods of \(owner.kind) \(owner.name) have the same data, cordon \(node) and run `kubectl -n "
            + "\(claim.namespace) delete pvc/\(claim.name) pod/\(pod.id.name) --wait=false` so that the replacement "
            + "pod copies the data to a new volume; otherwise use a volume that other nodes can reach"
    }
}
