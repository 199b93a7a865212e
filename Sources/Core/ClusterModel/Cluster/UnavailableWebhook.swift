/// An admission webhook that has `failurePolicy: Fail` and no Ready pod. The API server rejects every pod creation or
/// eviction that it matches.
struct UnavailableWebhook: Sendable {
    fileprivate enum Cause {
        case serviceMissing
        case scaledToZero(WorkloadID)
        /// None of the webhook's pods is Ready. The value is the first of these pods.
        case noReadyPod(PodID)
    }

    private let id: PodID
    private let cause: Cause
    private let webhooks: [AdmissionWebhook]
    private let namespaces: [String: Labels]

    fileprivate init(_ id: PodID, _ cause: Cause, _ webhooks: [AdmissionWebhook], _ namespaces: [String: Labels]) {
        self.id = id
        self.cause = cause
        self.webhooks = webhooks
        self.namespaces = namespaces
    }

    /// The risk that the webhook blocks the pod's eviction or replacement. Nil if no webhook is known to match the pod.
    func risk(for pod: Pod) -> EvictionRisk? {
        let labels = namespaces[pod.id.namespace]
        let known = webhooks.filter { labels != nil || $0.namespaceSelector.isEmpty }
        let creation = known.filter { $0.interceptsCreation(pod, inNamespaceWith: labels ?? [:]) }
        let matching = creation + known.filter { $0.interceptsEviction(of: pod, inNamespaceWith: labels ?? [:]) }
        guard let first = matching.first else { return nil }
        let what: LocalizableMessage = creation.isEmpty ? "the pod's eviction" : "the replacement pod"
        let configurations = Set(matching.map(\.configuration)).sorted().joined(separator: " ")
        return .forbidden(
            why: "the API server would reject \(what), because webhook \(first.name) fails closed and \(reason)",
            fix: "\(fix); if the webhook is no longer needed, delete it: \(command: "kubectl delete \(configurations)")"
        )
    }

    private var reason: LocalizableMessage {
        switch cause {
        case .serviceMissing: "its Service \(id) does not exist"
        case .scaledToZero(let workload): "its backend \(workload) has 0 replicas"
        case .noReadyPod: "no pod behind its Service \(id) is Ready"
        }
    }

    private var fix: LocalizableMessage {
        switch cause {
        case .serviceMissing: "reinstall the component behind Service \(id)"
        case .scaledToZero(let workload): "scale up \(workload)"
        case .noReadyPod(let pod): "wait for \(pod) to become Ready, or fix it if it does not recover"
        }
    }
}

extension Cluster {
    var unavailableWebhooks: [UnavailableWebhook] {
        let matching = webhooks.filter {
            !$0.scope.isDisjoint(with: [.pods, .somePods, .evictions]) && !$0.hasConditions
        }
        return Dictionary(grouping: matching, by: \.service).sorted { $0.key < $1.key }.compactMap { id, webhooks in
            outageCause(of: webhooks[0]).map { UnavailableWebhook(id, $0, webhooks, namespaces) }
        }
    }

    /// Why the webhook cannot answer. Nil if it can, or if this is unknown.
    private func outageCause(of webhook: AdmissionWebhook) -> UnavailableWebhook.Cause? {
        if webhook.selector == nil { return .serviceMissing }
        let backends = podIndices(whereTemplate: webhook.isServed).filter { !pods[$0].isFinished }
        if let first = backends.first {
            return backends.contains { pods[$0].isHealthy } ? nil : .noReadyPod(pods[first].id)
        }
        // The snapshot has no pods of the webhook, but it might just be incomplete. Only a workload that is scaled to
        // zero proves that the webhook is down.
        let scaledToZero = workloads.values.filter { workload in
            workload.scaledToZeroLabels.map { webhook.selects($0, in: workload.id.namespace) } ?? false
        }
        return scaledToZero.map(\.id).min().map(UnavailableWebhook.Cause.scaledToZero)
    }
}
