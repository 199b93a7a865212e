/// A topology spread constraint with `whenUnsatisfiable: DoNotSchedule`. Soft constraints are not stored.
package struct TopologySpread: Hashable, Sendable {
    /// Whether nodes on which the pod cannot run are included when the skew is computed (`nodeAffinityPolicy`,
    /// `nodeTaintsPolicy`).
    package enum NodeInclusionPolicy: String, Hashable, Sendable {
        case honor = "Honor"
        case ignore = "Ignore"
    }

    /// The maximum difference in matching pods between a topology domain and the domain with the fewest.
    package var maxSkew: Int
    package var topologyKey: String
    /// Selects the pods to count. Nil selects no pod. Evenkeel has already merged the pod's values for `matchLabelKeys`
    /// into it.
    package var selector: LabelSelector?
    /// If fewer topology domains than this exist, the skew is computed as if the emptiest domain had 0 pods.
    package var minDomains: Int?
    package var nodeAffinityPolicy: NodeInclusionPolicy
    package var nodeTaintsPolicy: NodeInclusionPolicy

    package init(
        maxSkew: Int,
        topologyKey: String,
        selector: LabelSelector?,
        minDomains: Int? = nil,
        nodeAffinityPolicy: NodeInclusionPolicy = .honor,
        nodeTaintsPolicy: NodeInclusionPolicy = .ignore
    ) {
        self.maxSkew = maxSkew
        self.topologyKey = topologyKey
        self.selector = selector
        self.minDomains = minDomains
        self.nodeAffinityPolicy = nodeAffinityPolicy
        self.nodeTaintsPolicy = nodeTaintsPolicy
    }
}
