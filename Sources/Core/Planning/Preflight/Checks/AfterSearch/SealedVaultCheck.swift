import ClusterModel
import PlanModel

/// Warns once about each Vault or OpenBao workload, because its replacement pods start sealed.
///
/// The cluster does not show whether auto-unseal is configured. Workloads that a Kubernetes operator manages are
/// skipped, because the operator unseals the pods.
struct SealedVaultCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let servers = Set(cluster.podIndices { $0.unsealProgram != nil })
        if servers.isEmpty { return result }
        let first = context.firstEvictedPods(on: nodes) { pod, _ in servers.contains(pod) }
        for (id, index) in first.sorted(by: { $0.key < $1.key }) where cluster.workloads[id]?.owner == nil {
            let pod = context.indexed.pod(index)
            guard let unsealer = pod.unsealProgram else { continue }
            let command: LocalizableMessage =
                "kubectl -n \(pod.id.namespace) exec -ti \(pod.id.name) -- \(unsealer) operator unseal"
            result.add(
                Finding(
                    rule: .sealedVault,
                    severity: .warning,
                    pod: pod.id,
                    workload: id,
                    message:
                        "\(id) will be sealed after a restart unless auto-unseal is configured, and a new pod is not "
                        + "Ready until someone unseals it",
                    fix: "have the unseal keys ready, and unseal each new pod: \(command: command)"
                )
            )
        }
        return result
    }
}
