/// A Kubernetes distribution that can be recognized from the kubelet version. The raw value is the start of the version
/// suffix.
package enum KubernetesDistribution: String, Hashable, Sendable, CaseIterable {
    case k3s = "+k3s"
    case rke2 = "+rke2"
    case k0s = "+k0s"

    package var name: String {
        switch self {
        case .k3s: "k3s"
        case .rke2: "RKE2"
        case .k0s: "k0s"
        }
    }
}

extension Version {
    /// The distribution that the version's suffix shows. Nil for upstream Kubernetes, and for vendors that do not
    /// always add a suffix.
    package var distribution: KubernetesDistribution? {
        KubernetesDistribution.allCases.first { suffix.hasPrefix($0.rawValue) }
    }

    /// True for a version of k0s. In k0s, workers may be only one minor version older than the control plane:
    /// <https://docs.k0sproject.io/stable/version-skew-policy/>.
    package var isK0s: Bool { distribution == .k0s }

    /// True if `target` names another distribution. For example, `+k3s1` cannot be upgraded to `+rke2r1`.
    package func conflictsWithDistribution(of target: Version) -> Bool {
        target.distribution.map { $0 != distribution } ?? false
    }

    /// Returns this version with the distribution suffix of `earlier`, such as `+k3s`, unless it has its own suffix.
    package func keepingDistribution(_ earlier: Version?) -> Version {
        guard suffix.isEmpty, let distribution = earlier?.distribution else { return self }
        return Version(major: major, minor: minor, patch: patch, suffix: distribution.rawValue)
    }
}

extension Node {
    /// True if the node runs Talos. This is detected from the OS image, because the kubelet version of Talos has no
    /// suffix.
    package var isTalos: Bool { systemImage.hasPrefix("Talos") }

    /// The folder with the static pod manifests of the control plane. Nil if the user cannot edit such a folder.
    package var staticPodFolder: String? {
        if isTalos { return nil }
        let isOfRKE2 = kubeletVersion?.distribution == .rke2
        return isOfRKE2 ? "/var/lib/rancher/rke2/agent/pod-manifests" : "/etc/kubernetes/manifests"
    }
}
