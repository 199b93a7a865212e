/// What a cluster shows of itself that matters only when its version changes.
package struct PreUpgradeClusterFacts: Hashable, Sendable {
    /// What the API is asked for beside its lists. The raw values stand in snapshots.
    package enum SeparatelyFetchedData: String, Hashable, Sendable, CaseIterable {
        case requestedAPIs, configuration
    }

    /// Those against which some release has something.
    package var arguments: [ComponentArgument] = []
    /// Nodes whose kubelet's own arguments were read over SSH.
    package var inspectedNodes: Set<String> = []
    /// Programs beside Kubernetes whose makers state with which versions of it they work, once for each release of them.
    package var addOns: [RunningAddOn] = []
    /// What objects have in them that some release does not honour, by the words of the table of releases, each with the objects.
    package var uses: [String: Set<String>] = [:]
    /// Versions of the API that some release does not serve, each with the objects that were written in it.
    package var writtenAPIs: [APIVersion: Set<String>] = [:]
    /// As far as the API server was asked for them.
    package var deprecatedAPIs: [DeprecatedAPI] = []
    /// The cluster bears marks of kubeadm.
    package var isKubeadm = false
    /// Minors through which a plan has taken nodes since the cluster was read.
    package var passedMinors: [String: Set<Int>] = [:]
    /// The parts that could not be read, each with the reason.
    package var unreadParts: [SeparatelyFetchedData: String] = [:]
    /// Nodes that were asked over SSH for their kubelet's arguments in vain, each with the reason.
    package var unreadNodes: [String: String] = [:]

    package init() {}

    /// Takes over what another part of the same source shows.
    package mutating func merge(_ other: PreUpgradeClusterFacts) {
        arguments += other.arguments
        inspectedNodes.formUnion(other.inspectedNodes)
        addOns += other.addOns.filter { !addOns.contains($0) }
        uses.merge(other.uses) { $0.union($1) }
        writtenAPIs.merge(other.writtenAPIs) { $0.union($1) }
        deprecatedAPIs += other.deprecatedAPIs
        isKubeadm = isKubeadm || other.isKubeadm
        passedMinors.merge(other.passedMinors) { $0.union($1) }
        unreadParts.merge(other.unreadParts) { first, _ in first }
        unreadNodes.merge(other.unreadNodes) { first, _ in first }
    }
}

/// A program that runs in the cluster and is no part of Kubernetes.
package struct RunningAddOn: Hashable, Sendable, CustomStringConvertible {
    /// As its makers call it.
    package var name: String
    /// Nil where the tag of its image is no version.
    package var release: Version?
    /// The distribution whose own copy of the image it runs, as `rke2`.
    package var shippedBy: String?

    package init(name: String, release: Version?, shippedBy: String? = nil) {
        (self.name, self.release, self.shippedBy) = (name, release, shippedBy)
    }

    /// As `Cilium 1.19.1`.
    package var description: String { release.map { "\(name) \("\($0)".dropFirst())" } ?? name }
}
