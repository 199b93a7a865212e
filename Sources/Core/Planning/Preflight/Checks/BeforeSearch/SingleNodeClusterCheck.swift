import ClusterModel
import PlanModel

/// Blocks the only node of a cluster if its drain would break a PDB, or would stop a webhook that the run needs.
struct SingleNodeClusterCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    static let webhookFix: LocalizableMessage = "set failurePolicy: Ignore on the webhook during maintenance"

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard cluster.onlyNode != nil, let node = nodes.first else { return result }
        result.obstacles = context.ledger.limits.compactMap { obstacle(for: $0, on: node) }
        // A pod can serve many webhooks, but is reported only once. `UnschedulablePodCheck` already reports the pods in
        // `podsThatCannotWait`.
        var reported = Set(context.indexed.podsThatCannotWait.keys)
        for webhook in cluster.webhooks {
            guard let obstacle = obstacle(for: webhook, on: node), let pod = obstacle.pod else { continue }
            if reported.insert(pod).inserted { result.add(obstacle) }
        }
        return result
    }

    private func obstacle(for limit: PDBOrDefaultBudget, on node: Int) -> DrainObstacle? {
        guard let pods = limit.podsDownWithOnlyNode else { return nil }
        let name = nodeName(node)
        return DrainObstacle(
            node: node,
            rule: .oneNodeBudget,
            budget: limit.budget,
            subjects: [limit.waiverSubject, name],
            message:
                "\(context.title(of: limit)) would be violated, because draining the only node, \(name), takes down "
                + "\(pods, "pod") and the PDB allows only \(limit.allowedOnNode) unavailable",
            fix: """
                to accept the outage, add a waiver for this PDB; to cover every PDB at once, name \(name) in the \
                waiver instead of the PDB
                """
        )
    }

    private func obstacle(for webhook: AdmissionWebhook, on node: Int) -> DrainObstacle? {
        let servers = cluster.pods.filter { $0.isHealthy && webhook.isServed(by: $0) }
        guard let pod = servers.first, servers.allSatisfy(\.isEvictable), !webhook.hasConditions,
            let effect = effect(ofStopping: webhook, servedBy: pod)
        else { return nil }
        return DrainObstacle(
            node: node,
            rule: .evictionForbidden,
            pod: pod.id,
            message:
                "\(pod.id) has no other node to run on, so evicting it takes down the webhook \(webhook.name); "
                + "without that webhook, \(effect)",
            fix: Self.webhookFix
        )
    }

    /// Describes the deadlock that stopping this webhook would cause, such as "the node cannot be uncordoned". Nil if
    /// there is no deadlock.
    private func effect(ofStopping webhook: AdmissionWebhook, servedBy pod: Pod) -> LocalizableMessage? {
        let namespace = cluster.namespaces[pod.id.namespace]
        if webhook.interceptsOwnCreation(of: pod, inNamespaceWith: namespace) {
            return "the API server refuses to create the replacement pod"
        }
        if webhook.interceptsOwnBinding(inNamespaceWith: namespace) { return "no pods can be scheduled" }
        // A pod that tolerates the cordon comes back at once.
        if pod.toleratesCordon || !webhook.objectSelector.isEmpty { return nil }
        if webhook.scope.contains(.nodes) { return "the node cannot be uncordoned" }
        if !webhook.namespaceSelector.isEmpty { return nil }
        if webhook.scope.contains(.bindings) { return "no pods can be scheduled" }
        return webhook.scope.contains(.evictions) ? "no other pods can be evicted" : nil
    }
}
