/// Batch work that several pods do together, such as a training job with its workers.
extension Cluster {
    /// The top-level owner of a batch pod. Nil if the pod has no owner or is not a batch pod.
    package func workGroup(of pod: Pod) -> WorkloadID? {
        guard pod.isBatch, let owner = pod.owner else { return nil }
        let own = WorkloadID(kind: owner.kind, namespace: pod.id.namespace, name: owner.name)
        if owner.kind == "Pod" {
            return self.pod(PodID(namespace: own.namespace, name: own.name)).flatMap(workGroup) ?? own
        }
        // Do not group Jobs under their CronJob, because they are independent of each other.
        guard let top = workloads[pod.workload ?? own]?.owner, top.kind != "CronJob" else { return pod.workload ?? own }
        return WorkloadID(kind: top.kind, namespace: own.namespace, name: top.name)
    }
}
