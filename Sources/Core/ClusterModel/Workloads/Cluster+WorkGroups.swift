/// Work that ends, and that several pods do together: a training with its workers, a computation with the pod that started it.
extension Cluster {
    /// What the pod's work belongs to: the object at the top of its owners. Nil where the pod has no owner, or none whose work ends.
    package func workGroup(of pod: Pod) -> WorkloadID? {
        guard pod.isBatch, let owner = pod.owner else { return nil }
        let own = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
        if owner.kind == "Pod" {
            return self.pod(PodID(namespace: own.namespace, name: own.name)).flatMap(workGroup) ?? own
        }
        // The runs of a CronJob have nothing to do with each other.
        guard let top = workloads[pod.workload ?? own]?.owner, top.kind != "CronJob" else { return pod.workload ?? own }
        return WorkloadID(kind: top.kind, namespace: own.namespace, name: top.name)
    }
}
