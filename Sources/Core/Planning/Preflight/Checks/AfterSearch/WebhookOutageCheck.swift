import ClusterModel
import PlanModel

/// Warns about admission webhooks with `failurePolicy: Fail` that are down during a drain.
///
/// There is one warning per pod, because one pod often serves many webhooks.
struct WebhookOutageCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]
    let draft: PlanDraft

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let namespaces = Set(cluster.webhooks.map(\.service.namespace))
        if namespaces.isEmpty { return result }
        let candidates = cluster.pods.indices.filter { namespaces.contains(cluster.pods[$0].id.namespace) }
        let waitingByWave = draft.waves.filter { $0.waitingPodCount > 0 }.map { wave in
            Set(wave.moves.filter { $0.from == $0.to }.map(\.pod))
        }
        var webhooksByPod: [Int: [AdmissionWebhook]] = [:]
        for webhook in cluster.webhooks {
            let endpoints = candidates.filter {
                cluster.pods[$0].isHealthy && webhook.isServed(by: cluster.pods[$0])
            }
            guard let pod = endpoints.first, let node = context.indexed.initialNode[pod],
                endpoints.count == 1 && !cluster.pods[pod].startsFirst
                    || waitingByWave.contains(where: { $0.isSuperset(of: endpoints) })
            else { continue }
            guard nodes.contains(node), context.indexed.evictablePods[node].contains(pod) else { continue }
            webhooksByPod[pod, default: []].append(webhook)
        }
        result.podsWithExplainedOutage = Set(webhooksByPod.keys.map { cluster.pods[$0].id })
        for (pod, webhooks) in webhooksByPod.sorted(by: { $0.key < $1.key }) {
            result.add(warning(for: webhooks, servedBy: cluster.pods[pod]))
        }
        return result
    }

    private func warning(for webhooks: [AdmissionWebhook], servedBy pod: Pod) -> Finding {
        let scope = webhooks.reduce(into: AdmissionWebhook.InterceptedRequests()) { $0.formUnion($1.scope) }
        let coversPods = !scope.isDisjoint(with: [.pods, .somePods])
        let effect: LocalizableMessage =
            scope.contains(.bindings)
            ? "no pods can be scheduled"
            : scope.contains(.pods)
                ? "no pods can be created"
                : coversPods
                    ? "matching pods cannot be created" : "the API server will reject matching requests"
        let namespace = cluster.namespaces[pod.id.namespace, default: [:]]
        let coversOwnPod = webhooks.contains { $0.interceptsCreation(pod, inNamespaceWith: namespace) }
        // Remove duplicate names, because a validating and a mutating webhook often have the same name.
        let names = Set(webhooks.map(\.name)).sorted()
        let subject: LocalizableMessage =
            names.count == 1 ? "the webhook \(names[0])" : "\(names.count) webhooks (including \(names[0]))"
        let others = cluster.pods.count { $0.id != pod.id && $0.isHealthy && webhooks[0].isServed(by: $0) }
        let servers: LocalizableMessage =
            others == 0 ? "only \(pod.id) serves" : "\(pod.id) and \(others, "other pod") serve"
        let moment: LocalizableMessage =
            others == 0 ? "while that pod is being rescheduled" : "while those pods are down with their node"
        let deadlock: LocalizableMessage =
            others > 0 && coversOwnPod
            ? "; the webhook would also block its own replacement pods, which can cause a deadlock" : ""
        var finding = Finding(
            rule: .singleWebhookPod,
            severity: .warning,
            node: pod.node,
            pod: pod.id,
            message: "\(servers) \(subject), so \(moment), \(effect)\(deadlock)",
            fix: (others > 0 ? "run one of the webhook's pods on another node, or " : "")
                + (others > 0 || context.reasonAgainstSecondReplica(of: pod) != nil
                    ? "" : "add a second replica during maintenance if two can run at once, or ")
                + (coversOwnPod ? "exclude the namespace that the webhook runs in from its rules, or " : "")
                + "schedule this off-peak"
        )
        // This finding replaces `single-replica`, so it must also say that the workload is down.
        guard others == 0, let workload = pod.workload else { return finding }
        finding.workload = workload
        finding.problem = "\(workload) will be down, and \(finding.problem)"
        if cluster.startFirstOption(of: pod) != nil { finding.advice = context.singlePodFix(for: pod) }
        return finding
    }
}
