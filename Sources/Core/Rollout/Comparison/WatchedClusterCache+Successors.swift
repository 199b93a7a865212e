package import ClusterModel

extension WatchedClusterCache {
    /// True if labels, taints and volumes let the pod's successor run on the node. Room and a cordon do not count.
    package func allowsSuccessor(of pod: Pod, on node: Node) -> Bool {
        guard pod.drainBehavior.needsAnotherNode else { return false }
        let requirements = SchedulingRequirements(
            of: pod,
            images: ContainerImageRequirements(),
            volumes: snapshot.volumes(of: pod)
        )
        return requirements.mismatch(with: node, afterMaintenance: true) == nil
    }
}
