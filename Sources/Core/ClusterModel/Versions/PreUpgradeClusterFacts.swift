/// Facts about a cluster that only the checks before an upgrade need.
package struct PreUpgradeClusterFacts: Hashable, Sendable {
    /// A kind of data that the upgrade checks need. Evenkeel fetches each kind with an extra API request. The raw
    /// values are stored in snapshots.
    package enum DataToFetch: String, Hashable, Sendable, CaseIterable {
        case requestedAPIs, configuration
    }

    /// The flags and configuration values of the cluster's Kubernetes components. Lists only those that some Kubernetes
    /// release removes or restricts.
    package var arguments: [KubernetesComponentSetting] = []
    /// The nodes whose kubelet arguments were read over SSH.
    package var inspectedNodes: Set<String> = []
    /// The add-ons in the cluster, with one entry for each installed version. Includes only add-ons whose maintainers
    /// publish which Kubernetes versions they support.
    package var addOns: [RunningAddOn] = []
    /// For each feature that a Kubernetes release removes: the objects that use it.
    package var objectsByRemovedFeature: [String: Set<String>] = [:]
    /// For each API version that a Kubernetes release removes: the objects that clients have written with it.
    package var objectsByRemovedAPI: [GroupVersionKind: Set<String>] = [:]
    /// The deprecated APIs that clients have used. Empty unless Evenkeel has fetched this list from the API server.
    package var deprecatedAPIs: [DeprecatedAPI] = []
    /// True if the cluster shows signs of kubeadm.
    package var isKubeadm = false
    package var installerSigns: Set<DetectedClusterInstaller> = []
    /// The minor versions that the planner's simulated upgrade has installed on each node so far.
    package var simulatedMinorsByNode: [String: Set<Int>] = [:]
    /// The API queries that have failed, each with the reason.
    package var failedQueries: [DataToFetch: String] = [:]
    /// The nodes whose kubelet arguments could not be read over SSH, each with the reason.
    package var unreadNodes: [String: String] = [:]
    /// The settings that name hosts, by the node that has them, or by "" for the cluster. Every plan uses these.
    package var addressSettings: [String: Set<AddressSetting>] = [:]
    /// Every plan uses these too.
    package var claimDeleters: [ClaimDeleter] = []
    /// True if a ConfigMap of a system namespace was read.
    package var hasConfigMaps = false
    /// The programs that run from images of the distribution, each with its tag.
    package var packagedPrograms: Set<String> = []

    package init() {}

    /// Adds the data from another part of the same snapshot.
    package mutating func merge(_ other: PreUpgradeClusterFacts) {
        arguments += other.arguments
        inspectedNodes.formUnion(other.inspectedNodes)
        addOns += other.addOns.filter { !addOns.contains($0) }
        objectsByRemovedFeature.merge(other.objectsByRemovedFeature) { $0.union($1) }
        objectsByRemovedAPI.merge(other.objectsByRemovedAPI) { $0.union($1) }
        addressSettings.merge(other.addressSettings) { $0.union($1) }
        claimDeleters += other.claimDeleters.filter { !claimDeleters.contains($0) }
        hasConfigMaps = hasConfigMaps || other.hasConfigMaps
        packagedPrograms.formUnion(other.packagedPrograms)
        deprecatedAPIs += other.deprecatedAPIs
        isKubeadm = isKubeadm || other.isKubeadm
        installerSigns.formUnion(other.installerSigns)
        simulatedMinorsByNode.merge(other.simulatedMinorsByNode) { $0.union($1) }
        failedQueries.merge(other.failedQueries) { first, _ in first }
        unreadNodes.merge(other.unreadNodes) { first, _ in first }
    }
}

/// A third-party add-on that runs in the cluster.
package struct RunningAddOn: Hashable, Sendable, CustomStringConvertible {
    /// The add-on's official name.
    package var name: String
    /// The add-on's version. Nil if its image tag is not a version.
    package var release: Version?
    /// The distribution that ships this copy of the image, such as `rke2`.
    package var shippedBy: String?

    package init(name: String, release: Version?, shippedBy: String? = nil) {
        (self.name, self.release, self.shippedBy) = (name, release, shippedBy)
    }

    /// For example `Cilium 1.19.1`.
    package var description: String { release.map { "\(name) \("\($0)".dropFirst())" } ?? name }
}
