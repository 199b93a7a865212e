import ClusterModel
import PlanModel

/// Warns about pods that share a ReadWriteOnce volume. The scheduler might put such pods on different nodes, although
/// the volume attaches to only one node.
struct SharedReadWriteOnceVolumeCheck: PreflightCheck {
    let context: PreflightContext
    let drainOrder: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard cluster.volumes.values.contains(where: \.attachesToOneNode) else { return result }
        for node in drainOrder {
            for (claim, pods) in sharedClaims(on: node) where mayBeSeparated(pods, from: node) {
                result.add(warning(for: claim, sharedBy: pods))
            }
        }
        return result
    }

    /// Returns the single-node PVCs that several evictable pods on the node share. Each PVC comes with the pods that
    /// use it.
    private func sharedClaims(on node: Int) -> [(ClaimID, [Int])] {
        var users: [ClaimID: [Int]] = [:]
        for pod in context.indexed.evictablePods[node] {
            let spec = context.indexed.pod(pod)
            for name in Set(spec.claims) {
                let claim = ClaimID(namespace: spec.id.namespace, name: name)
                if cluster.volumes[claim]?.attachesToOneNode == true { users[claim, default: []].append(pod) }
            }
        }
        return users.filter { $0.value.count > 1 }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    private func mayBeSeparated(_ pods: [Int], from node: Int) -> Bool {
        let targets = Set(pods.flatMap { context.indexed.nodeFilters.nodes(for: $0) }).subtracting([node])
        // The pods can end up on different nodes only if at least two of them choose a node freely. A pod with affinity
        // to the others just follows them.
        return targets.count > 1 && pods.count { !hasAffinity(toOneOf: pods, pod: $0) } > 1
    }

    private func hasAffinity(toOneOf pods: [Int], pod: Int) -> Bool {
        context.indexed.pod(pod).podAffinity.contains { term in
            term.topologyKey == "kubernetes.io/hostname"
                && pods.contains { $0 != pod && term.selects(context.indexed.pod($0), namespaces: cluster.namespaces) }
        }
    }

    private func warning(for claim: ClaimID, sharedBy pods: [Int]) -> Finding {
        let first = context.indexed.pod(pods[0])
        let others: LocalizableMessage =
            pods.count == 2 ? "\(context.indexed.pod(pods[1]).id)" : "\(pods.count - 1) other pods"
        return Finding(
            rule: .wrongNode,
            severity: .warning,
            pod: first.id,
            workload: first.workload,
            message:
                "\(first.id) and \(others) share PVC \(claim), which can attach to only one node; if they are "
                + "rescheduled onto different nodes, at least one pod will fail to start",
            fix: "co-locate them with a required podAffinity (topologyKey kubernetes.io/hostname)"
        )
    }
}
