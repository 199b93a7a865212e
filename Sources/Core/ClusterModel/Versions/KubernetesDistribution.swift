/// A distribution of Kubernetes whose kubelets always name it in their version, by what that begins with after the number.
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
    /// Nil for Kubernetes itself, and for vendors that do not always say so.
    package var distribution: KubernetesDistribution? {
        KubernetesDistribution.allCases.first { suffix.hasPrefix($0.rawValue) }
    }

    /// Its workers may be only one minor older than its controllers: <https://docs.k0sproject.io/stable/version-skew-policy/>.
    package var isK0s: Bool { distribution == .k0s }

    /// Whether `target` is a release of another distribution. A target that names none is one of any.
    package func cannotBecome(_ target: Version) -> Bool { target.distribution.map { $0 != distribution } ?? false }

    /// What a kubelet says that was at `earlier` and is brought to this version, which may leave the distribution out.
    package func keepingDistribution(_ earlier: Version?) -> Version {
        guard suffix.isEmpty, let distribution = earlier?.distribution else { return self }
        return Version(major: major, minor: minor, patch: patch, suffix: distribution.rawValue)
    }
}

extension Node {
    /// Told by its system, as its kubelet does not name the distribution.
    package var isTalos: Bool { systemImage.hasPrefix("Talos") }

    /// Where its kubelet finds the static pods of the control plane; nil where no such folder can be changed by hand.
    package var staticPodFolder: String? {
        if isTalos { return nil }
        let isOfRKE2 = kubeletVersion?.distribution == .rke2
        return isOfRKE2 ? "/var/lib/rancher/rke2/agent/pod-manifests" : "/etc/kubernetes/manifests"
    }
}
