/// A webhook without whose answer the API refuses what it has to judge (`failurePolicy: Fail`), and who answers.
package struct AdmissionWebhook: Hashable, Sendable {
    /// What it has to judge, as far as it matters to a drain.
    package struct Scope: OptionSet, Hashable, Sendable {
        package let rawValue: Int
        package init(rawValue: Int) { self.rawValue = rawValue }

        /// New pods.
        package static let pods = Scope(rawValue: 1)
        /// Only some of the new pods, or those of some namespaces.
        package static let somePods = Scope(rawValue: 2)
        /// Changes of nodes: no node is cordoned, nor put back into service, without it.
        package static let nodes = Scope(rawValue: 4)
        /// The moment at which the scheduler gives a pod its node.
        package static let bindings = Scope(rawValue: 8)
        /// Evictions themselves.
        package static let evictions = Scope(rawValue: 16)
    }

    package var name: String
    /// The object that it stands in, as kubectl names it: `validatingwebhookconfiguration/NAME`.
    package var configuration: String
    package var service: PodID
    /// Of that service; it selects the pods that answer. Nil where there is no such service.
    package var selector: Labels?
    package var scope: Scope
    /// Some of the objects in its scope are excepted by expressions (`matchConditions`), which nobody here can judge.
    package var hasConditions: Bool
    /// The namespaces whose objects it judges, and which of their objects; empty selectors mean all.
    package var namespaceSelector: LabelSelector
    package var objectSelector: LabelSelector

    package init(
        name: String,
        configuration: String,
        service: PodID,
        selector: Labels?,
        scope: Scope,
        hasConditions: Bool = false,
        namespaceSelector: LabelSelector = LabelSelector(),
        objectSelector: LabelSelector = LabelSelector()
    ) {
        self.name = name
        self.configuration = configuration
        self.service = service
        self.selector = selector
        self.scope = scope
        self.hasConditions = hasConditions
        self.namespaceSelector = namespaceSelector
        self.objectSelector = objectSelector
    }

    /// Whether a pod like this one can only be created if the webhook answers.
    ///
    /// - Parameter labels: of the pod's namespace. The API server itself sets the one with its name.
    package func interceptsCreation(_ pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        !scope.isDisjoint(with: [.pods, .somePods]) && matches(pod, inNamespaceWith: labels)
    }

    /// Whether the pod can only be evicted if the webhook answers.
    func interceptsEviction(of pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        scope.contains(.evictions) && matches(pod, inNamespaceWith: labels)
    }

    private func matches(_ pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        let known = ["kubernetes.io/metadata.name": pod.id.namespace].merging(labels) { _, read in read }
        return namespaceSelector.matches(known) && objectSelector.matches(pod.labels)
    }

    package func isServed(by pod: Pod) -> Bool { selects(pod.labels, in: pod.id.namespace) }

    /// Whether pods with these labels are behind it.
    func selects(_ labels: Labels, in namespace: String) -> Bool {
        guard namespace == service.namespace, let selector, !selector.isEmpty else { return false }
        return selector.allSatisfy { labels[$0.key] == $0.value }
    }
}

extension Cluster {
    /// Pods that alone answer a webhook for changes of nodes: while one is away, no node can be put back into service.
    package var soleNodeWebhookPods: Set<PodID> {
        Set(
            webhooks.filter { $0.scope.contains(.nodes) }.compactMap { webhook in
                let answering = podIndices(whereTemplate: webhook.isServed).filter { !pods[$0].isFinished }
                return answering.count == 1 ? pods[answering[0]].id : nil
            }
        )
    }
}
