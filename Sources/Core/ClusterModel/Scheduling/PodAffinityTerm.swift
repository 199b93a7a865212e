/// A term of required pod affinity or anti-affinity.
///
/// `matchLabelKeys` and `mismatchLabelKeys` are already merged into `selector`: by the API server for pods, and by
/// Evenkeel for pod templates.
package struct PodAffinityTerm: Hashable, Sendable {
    /// The term's `labelSelector`. Nil selects no pod.
    package var selector: LabelSelector?
    /// The namespaces of the selected pods. If the pod spec names none, Evenkeel inserts the pod's own namespace while
    /// decoding.
    package var namespaces: [String]
    /// Selects more namespaces by label. Nil adds none, and an empty selector adds all.
    package var namespaceSelector: LabelSelector?
    /// The node label whose value identifies the topology domain, such as a zone.
    package var topologyKey: String

    package init(
        selector: LabelSelector?,
        namespaces: [String],
        namespaceSelector: LabelSelector? = nil,
        topologyKey: String
    ) {
        self.selector = selector
        self.namespaces = namespaces
        self.namespaceSelector = namespaceSelector
        self.topologyKey = topologyKey
    }

    /// True if the affinity term selects the pod, by the pod's labels and namespace.
    ///
    /// - Parameter labels: the labels of all namespaces, by namespace name.
    package func selects(_ pod: Pod, namespaces labels: [String: Labels]) -> Bool {
        guard let selector, selector.matches(pod.labels) else { return false }
        if namespaces.contains(pod.id.namespace) { return true }
        return selects(namespace: pod.id.namespace, labelled: labels[pod.id.namespace])
    }

    /// Whether `namespaceSelector` selects the namespace.
    ///
    /// - Parameter labels: The namespace's labels. Nil if the snapshot lacks the namespace; then only the label
    ///   `kubernetes.io/metadata.name` is matched.
    package func selects(namespace name: String, labelled labels: Labels?) -> Bool {
        namespaceSelector?.matches(labels ?? ["kubernetes.io/metadata.name": name]) ?? false
    }
}
