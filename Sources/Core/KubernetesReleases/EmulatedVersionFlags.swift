package import ClusterModel

/// The control plane's `--emulated-version` flags. A flag with the current version counts too: it takes effect after
/// the next upgrade.
package struct EmulatedVersionFlags: Sendable {
    /// The oldest version that any of the `--emulated-version` flags names.
    package let version: Version
    /// The nodes and configuration objects in which `--emulated-version` is set, sorted.
    package let locations: [String]

    /// The advice to remove `--emulated-version`. Not shown during a `--trial` upgrade, which needs the flag for its
    /// rollback.
    package static let removalFix =
        "remove --emulated-version from kube-apiserver, kube-controller-manager and kube-scheduler, one node at a "
        + "time. With kubeadm, edit /etc/kubernetes/manifests and the ConfigMap kube-system/kubeadm-config"

    /// Collects the `--emulated-version` flags of the cluster's control plane. Returns nil if the cluster shows no such
    /// flag.
    package init?(in cluster: Cluster) {
        let flags = cluster.upgradeCheckData.arguments.filter { $0.name == KubernetesComponentSetting.emulatedVersion }
        // Parse the version in each `--emulated-version` flag. The flag's value has the form `1.33` or `kube=1.33`.
        let named = flags.compactMap { $0.value.split(separator: "=").last.flatMap { Version($0) } }
        guard let version = (named + [cluster.emulatedVersion].compactMap(\.self)).min() else { return nil }
        self.version = version
        locations = Set(flags.compactMap { $0.node ?? $0.source }).sorted()
    }

    /// Describes the flags and where they are set, for example `the control plane has --emulated-version=1.33 (cp-1,
    /// cp-2)`.
    package var summary: String {
        "the control plane has --emulated-version=\(version.major).\(version.minor)"
            + (locations.isEmpty ? "" : " (\(locations.joined(separator: ", ")))")
    }
}
