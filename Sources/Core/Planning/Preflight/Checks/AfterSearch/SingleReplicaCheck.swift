import ClusterModel

/// Reports workloads that are down while their only pod moves.
struct SingleReplicaCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var singlePods: [WorkloadID: Int] = [:]
        for node in nodes {
            for index in context.indexed.evictablePods[node] where context.indexed.flags[index].contains(.singleReplica)
            {
                let pod = context.indexed.pod(index)
                if let workload = pod.workload, pod.phase != .pending { singlePods[workload] = index }
            }
        }
        let members = context.replicatedMembers(among: singlePods)
        for (workload, index) in singlePods.sorted(by: { $0.key < $1.key }) where !members.contains(workload) {
            let pod = context.indexed.pod(index)
            // Find out whether the pod keeps persistent data. Ignore a volume that is created anew for each pod,
            // because its data is lost in any case.
            let hasData = cluster.volumes(of: pod).contains { $0.binding != .waitsForPod } || pod.hostFolder != nil
            result.add(
                Finding(
                    rule: .singleReplica,
                    severity: workload.isBackgroundComponent ? .note : .warning,
                    node: pod.node,
                    pod: pod.id,
                    workload: workload,
                    message: "\(workload) has 1 replica and is down while \(pod.id) moves",
                    fix: hasData
                        ? "accept the outage, and choose a quiet time for it: a second replica would not have its data"
                        : workload.singleReplicaFix(
                            for: pod,
                            of: cluster.workloads[workload],
                            cluster.autoscalers[workload]
                        )
                )
            )
        }
        return result
    }
}

extension WorkloadID {
    /// Suggests how to avoid the outage of a single-replica workload.
    ///
    /// A second replica is suggested cautiously, because many programs cannot run twice. The advice names the
    /// workload's owner or autoscaler, because these would revert a direct change.
    fileprivate func singleReplicaFix(for pod: Pod, of workload: Workload?, _ autoscaler: String?) -> LocalizableMessage
    {
        let owner = workload?.owner
        let acceptOutage: LocalizableMessage = "accept the outage, and choose a quiet time for it"
        let addReplica: LocalizableMessage = "accept the outage; if it can run twice, add a replica first"
        // Suggest no second replica in two cases: the workload uses the `Recreate` strategy, or its owner is a pod
        // (LeaderWorkerSet).
        if owner?.kind == "Pod" || workload?.usesRecreateStrategy == true { return acceptOutage }
        if let owner { return "\(addReplica), in the \(owner.kind) \(owner.name) that manages the \(kind)" }
        // Do not suggest a second replica for a StatefulSet or a pod with an `emptyDir`. Each replica would have
        // different data, and a request could reach either replica.
        if kind == "StatefulSet" || pod.hasEmptyDir { return acceptOutage }
        if let autoscaler { return "\(addReplica): set minReplicas of its HorizontalPodAutoscaler \(autoscaler) to 2" }
        guard isScalable else {
            return "\(addReplica), where the number of the \(kind) \(name) is set"
        }
        let command: LocalizableMessage = "kubectl -n \(namespace) scale \(kind.lowercased()) \(name) --replicas=2"
        return "\(addReplica): \(command: command)"
    }
}
