import ClusterModel

/// Warns about virtual machines that KubeVirt restarts on another node, because it cannot live-migrate them.
struct VirtualMachineRestartCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let restarting = cluster.vmPodsRestartedOnEviction
        if restarting.isEmpty { return result }
        for node in nodes {
            for index in context.indexed.evictablePods[node] where restarting.contains(cluster.pods[index].id) {
                let pod = cluster.pods[index]
                let subject: LocalizableMessage = pod.workload.map { "\($0)" } ?? "\(pod.id)"
                result.add(
                    Finding(
                        rule: .singleReplica,
                        severity: .warning,
                        node: nodeName(node),
                        pod: pod.id,
                        workload: pod.workload,
                        message:
                            "\(subject) is down while it moves: KubeVirt does not migrate it, but restarts it elsewhere",
                        fix:
                            "accept the outage, if its runStrategy is Always or RerunOnFailure: otherwise it stays off; or give it "
                            + "disks with ReadWriteMany and the evictionStrategy LiveMigrateIfPossible"
                    )
                )
            }
        }
        return result
    }
}
