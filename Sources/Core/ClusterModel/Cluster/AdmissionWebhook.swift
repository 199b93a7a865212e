/// An admission webhook with `failurePolicy: Fail`. While its pods are down, the API server rejects the requests that
/// it matches.
package struct AdmissionWebhook: Hashable, Sendable {
    /// The kinds of requests that the webhook intercepts, as far as they affect a drain.
    package struct InterceptedRequests: OptionSet, Hashable, Sendable {
        package let rawValue: Int
        package init(rawValue: Int) { self.rawValue = rawValue }

        /// The webhook intercepts the creation of every pod.
        package static let pods = InterceptedRequests(rawValue: 1)
        /// The webhook intercepts the creation of some pods only, for example in some namespaces.
        package static let somePods = InterceptedRequests(rawValue: 2)
        /// The webhook intercepts node updates. While the webhook is down, no node can be cordoned or uncordoned.
        package static let nodes = InterceptedRequests(rawValue: 4)
        /// The webhook intercepts the binding of a pod to a node by the scheduler.
        package static let bindings = InterceptedRequests(rawValue: 8)
        /// The webhook intercepts pod evictions.
        package static let evictions = InterceptedRequests(rawValue: 16)
    }

    package var name: String
    /// The object that defines the webhook, as kubectl names it: `validatingwebhookconfiguration/NAME`.
    package var configuration: String
    package var service: PodID
    /// The pod selector of the webhook's Service. Nil if the Service does not exist.
    package var selector: Labels?
    package var scope: InterceptedRequests
    /// True if the webhook has `matchConditions`. Evenkeel cannot evaluate these expressions.
    package var hasConditions: Bool
    /// Selects the namespaces to which the webhook applies. An empty selector matches all, as for `objectSelector`.
    package var namespaceSelector: LabelSelector
    package var objectSelector: LabelSelector

    package init(
        name: String,
        configuration: String,
        service: PodID,
        selector: Labels?,
        scope: InterceptedRequests,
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

    /// Whether the webhook intercepts the creation of this pod.
    ///
    /// - Parameter labels: The labels of the pod's namespace. `kubernetes.io/metadata.name` is added, as the API server
    ///   does.
    package func interceptsCreation(_ pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        !scope.isDisjoint(with: [.pods, .somePods]) && matches(pod, inNamespaceWith: labels)
    }

    /// Whether the pod can only be evicted if the webhook answers.
    func interceptsEviction(of pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        scope.contains(.evictions) && matches(pod, inNamespaceWith: labels)
    }

    /// True if the scheduler certainly needs the webhook's answer to place the webhook's own pods.
    ///
    /// - Parameter labels: The labels of the webhook's namespace. Nil if they are unknown.
    package func interceptsOwnBinding(inNamespaceWith labels: Labels?) -> Bool {
        // The request has a Binding as its object, and a Binding does not have the labels of its pod.
        scope.contains(.bindings) && certainlyMatchesOwnNamespace(labels) && objectSelector.matches([:])
    }

    /// True if the API server certainly needs the webhook's answer to create the successor of this pod of the webhook.
    ///
    /// - Parameter labels: The labels of the webhook's namespace. Nil if they are unknown.
    package func interceptsOwnCreation(of pod: Pod, inNamespaceWith labels: Labels?) -> Bool {
        certainlyMatchesOwnNamespace(labels) && interceptsCreation(pod, inNamespaceWith: labels ?? [:])
    }

    private func certainlyMatchesOwnNamespace(_ labels: Labels?) -> Bool {
        let nameKey = "kubernetes.io/metadata.name"
        let keys = Array(namespaceSelector.matchLabels.keys) + namespaceSelector.matchExpressions.map(\.key)
        guard !hasConditions, labels != nil || keys.allSatisfy({ $0 == nameKey }) else { return false }
        return namespaceSelector.matches([nameKey: service.namespace].merging(labels ?? [:]) { _, read in read })
    }

    private func matches(_ pod: Pod, inNamespaceWith labels: Labels) -> Bool {
        let known = ["kubernetes.io/metadata.name": pod.id.namespace].merging(labels) { _, read in read }
        return namespaceSelector.matches(known) && objectSelector.matches(pod.labels)
    }

    package func isServed(by pod: Pod) -> Bool { selects(pod.labels, in: pod.id.namespace) }

    /// Whether the webhook's Service selects pods with these labels.
    func selects(_ labels: Labels, in namespace: String) -> Bool {
        guard namespace == service.namespace, let selector, !selector.isEmpty else { return false }
        return selector.allSatisfy { labels[$0.key] == $0.value }
    }
}
