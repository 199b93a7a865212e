/// A service that leaves webhooks without an answer which must not fail: the API server refuses every new pod, or eviction, that they judge.
struct UnavailableWebhook: Sendable {
    fileprivate enum Cause {
        case isGone
        case rests(WorkloadID)
        /// None is ready, this one as the first.
        case isBroken(PodID)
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

    /// Nil for a pod that can be created without an answer, as far as anybody can tell.
    func refusal(of pod: Pod) -> EvictionRisk? {
        let labels = namespaces[pod.id.namespace]
        let known = webhooks.filter { labels != nil || $0.namespaceSelector.isEmpty }
        let creation = known.filter { $0.judges(pod, inNamespaceWith: labels ?? [:]) }
        let judges = creation + known.filter { $0.judgesEviction(of: pod, inNamespaceWith: labels ?? [:]) }
        guard let first = judges.first else { return nil }
        let what: LocalizableMessage = creation.isEmpty ? "its eviction" : "such new pods"
        let configurations = Set(judges.map(\.configuration)).sorted().joined(separator: " ")
        return .forbidden(
            why: "the API server refuses \(what), as the webhook \(first.name) must not fail, and \(reason)",
            fix: "\(remedy); if nobody needs the webhook any more: \(command: "kubectl delete \(configurations)")"
        )
    }

    private var reason: LocalizableMessage {
        switch cause {
        case .isGone: "its Service \(id) does not exist"
        case .rests(let workload): "\(workload) behind it has 0 replicas"
        case .isBroken: "no pod behind its Service \(id) is Ready"
        }
    }

    private var remedy: LocalizableMessage {
        switch cause {
        case .isGone: "install again what belongs to the Service \(id)"
        case .rests(let workload): "scale \(workload) up"
        case .isBroken(let pod): "wait until \(pod) is Ready, and repair it if it does not get there"
        }
    }
}

extension Cluster {
    var unavailableWebhooks: [UnavailableWebhook] {
        let judges = webhooks.filter {
            !$0.scope.isDisjoint(with: [.pods, .somePods, .evictions]) && !$0.hasConditions
        }
        return Dictionary(grouping: judges, by: \.service).sorted { $0.key < $1.key }.compactMap { id, webhooks in
            silence(behind: webhooks[0]).map { UnavailableWebhook(id, $0, webhooks, namespaces) }
        }
    }

    /// Why nobody answers the webhook; nil where somebody does, or may.
    private func silence(behind webhook: AdmissionWebhook) -> UnavailableWebhook.Cause? {
        if webhook.selector == nil { return .isGone }
        let behind = places(whereTraits: webhook.isAnswered).filter { !pods[$0].isFinished }
        if let first = behind.first {
            return behind.contains { pods[$0].isHealthy } ? nil : .isBroken(pods[first].id)
        }
        // Without its pods, a snapshot may only be incomplete.
        let resting = workloads.values.filter { workload in
            workload.restingLabels.map { webhook.selects($0, in: workload.id.namespace) } ?? false
        }
        return resting.map(\.id).min().map(UnavailableWebhook.Cause.rests)
    }
}
