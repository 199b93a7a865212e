import ClusterModel
import PlanModel

/// Warns about the virtual machines that an eviction shuts down, or might shut down.
struct VirtualMachineRestartCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let machines = cluster.virtualMachinesByPod
        if machines.isEmpty { return result }
        var unknown: [PodID] = []
        for node in nodes {
            for pod in context.indexed.evictablePods[node].map({ cluster.pods[$0] }) {
                switch machines[pod.id]?.onEviction {
                case .shutsDown: result.add(shutdownWarning(for: pod, on: node))
                case .unknown: unknown.append(pod.id)
                case .migrates, .refuses, nil: continue
                }
            }
        }
        if let first = unknown.min() {
            result.add(
                Finding(
                    rule: .notChecked,
                    severity: .warning,
                    pod: first,
                    pods: unknown.count,
                    message:
                        "could not read the evictionStrategy of \(unknown.count, "virtual machine") (see pod \(first)); "
                        + "if no strategy is set, an eviction shuts the VM down",
                    fix: "allow Evenkeel to list virtualmachineinstances (docs/rbac.yaml), or add them to the snapshot"
                )
            )
        }
        return result
    }

    private func shutdownWarning(for pod: Pod, on node: Int) -> Finding {
        let subject: LocalizableMessage = pod.workload.map { "\($0)" } ?? "\(pod.id)"
        return Finding(
            rule: .singleReplica,
            severity: .warning,
            node: nodeName(node),
            pod: pod.id,
            workload: pod.workload,
            message:
                """
                \(subject) will be down while it moves, because KubeVirt restarts the VM on another node instead of \
                live-migrating it
                """,
            fix:
                "use ReadWriteMany disks and evictionStrategy LiveMigrateIfPossible, or accept the outage (the VM "
                + "restarts only if its runStrategy is Always or RerunOnFailure)"
        )
    }
}
