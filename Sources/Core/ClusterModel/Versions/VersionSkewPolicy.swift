/// A distribution's rules for upgrading nodes to another minor version.
package struct VersionSkewPolicy: Hashable, Sendable {
    package var name: String
    /// True if a worker may skip minor versions.
    package var workersMaySkipMinors: Bool
    /// True if the API servers usually run on user-managed machines without a Node object.
    package var hasExternalControllers = false
    /// How many minors a kubelet may be behind an API server during the upgrade.
    fileprivate var maxSkew = MaxSkew.ofKubernetes
    fileprivate var detection: DistributionDetectionRule?

    fileprivate enum MaxSkew: Hashable {
        /// The upstream limit: a kubelet may be three minor versions behind the API server, or two if it is older than
        /// 1.25. See <https://kubernetes.io/releases/version-skew-policy/>.
        case ofKubernetes
        /// The limit on kubelet version skew that kubeadm checks before it upgrades a control plane
        /// (kubernetes/kubernetes#120825).
        case ofKubeadm
        case at(Int)
    }

    /// How the distribution is recognized from a node.
    fileprivate enum DistributionDetectionRule: Hashable {
        /// The distribution is recognized by this suffix of the kubelet version.
        case suffix(String)
        case label(String)
        case system(String)
    }

    /// How many minor versions a kubelet may be behind an API server whose minor version is `minor`.
    package func allowedLag(ofServer minor: Int) -> Int {
        let usual = minor >= 28 ? 3 : 2
        return switch maxSkew {
        case .ofKubernetes: usual
        case .ofKubeadm: minor >= 29 ? 3 : 1
        case .at(let count): min(count, usual)
        }
    }

    /// How many minor versions the workers may be behind the API server in a plan. `minor` is the minor version of the
    /// API server.
    package func plannedLag(ofServer minor: Int) -> Int { workersMaySkipMinors ? allowedLag(ofServer: minor) : 1 }

    /// The rules of upstream Kubernetes, used for unknown distributions.
    package static let standard = VersionSkewPolicy(name: "Kubernetes", workersMaySkipMinors: true)

    /// With kubeadm, a node must be upgraded one minor version at a time:
    /// <https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/create-cluster-kubeadm/#kubeadm-s-skew-against-kubeadm>.
    private static let kubeadm = VersionSkewPolicy(name: "kubeadm", workersMaySkipMinors: false, maxSkew: .ofKubeadm)

    private static let all = [
        // The upgrade rules of k3s are from <https://docs.k3s.io/upgrades/manual>.
        VersionSkewPolicy(name: "k3s", workersMaySkipMinors: false, detection: .suffix("+k3s")),
        // The upgrade rules of RKE2 are from <https://docs.rke2.io/upgrades/manual>.
        VersionSkewPolicy(name: "RKE2", workersMaySkipMinors: false, detection: .suffix("+rke2r")),
        // The upgrade rules of k0s are from <https://docs.k0sproject.io/stable/version-skew-policy/>.
        VersionSkewPolicy(
            name: "k0s",
            workersMaySkipMinors: false,
            hasExternalControllers: true,
            maxSkew: .at(1),
            detection: .suffix("+k0s")
        ),
        // The upgrade rules of Talos are from
        // <https://github.com/siderolabs/go-kubernetes/blob/main/kubernetes/upgrade/path.go>.
        VersionSkewPolicy(name: "Talos", workersMaySkipMinors: false, maxSkew: .at(1), detection: .system("Talos")),
        // In OpenShift, workers may skip the odd-numbered minor versions. Source: `control-plane-only-update.adoc` in
        // openshift/openshift-docs.
        VersionSkewPolicy(
            name: "OpenShift",
            workersMaySkipMinors: true,
            maxSkew: .at(2),
            detection: .label("node.openshift.io/os_id")
        ),
        // The upgrade rules of MicroK8s are from <https://discuss.kubernetes.io/t/upgrading-a-microk8s-cluster/18239>.
        VersionSkewPolicy(name: "MicroK8s", workersMaySkipMinors: false, detection: .label("microk8s.io/cluster")),
        // The upgrade rules of kops are from <https://kops.sigs.k8s.io/operations/updates_and_upgrades/>.
        VersionSkewPolicy(name: "kops", workersMaySkipMinors: false, detection: .label("kops.k8s.io/instancegroup")),
        // The upgrade rules of EKS are from <https://docs.aws.amazon.com/eks/latest/userguide/update-cluster.html>.
        VersionSkewPolicy(name: "EKS", workersMaySkipMinors: true, detection: .suffix("-eks-")),
        // The upgrade rules of GKE are from <https://cloud.google.com/kubernetes-engine/versioning>.
        VersionSkewPolicy(name: "GKE", workersMaySkipMinors: true, maxSkew: .at(2), detection: .suffix("-gke.")),
        // The upgrade rules of AKS are from <https://learn.microsoft.com/azure/aks/upgrade-aks-control-plane>.
        VersionSkewPolicy(name: "AKS", workersMaySkipMinors: true, detection: .label("kubernetes.azure.com/cluster")),
    ]

    fileprivate static func find(for node: Node) -> VersionSkewPolicy? {
        all.first { policy in
            switch policy.detection {
            case .suffix(let text): node.kubeletVersion?.suffix.hasPrefix(text) ?? false
            case .label(let key): node.labels[key] != nil
            case .system(let name): node.systemImage.hasPrefix(name)
            case nil: false
            }
        }
    }

    fileprivate static func ofKubeadm(_ isKubeadm: Bool) -> VersionSkewPolicy { isKubeadm ? kubeadm : standard }
}

extension Cluster {
    /// The version skew policy of the cluster's distribution, as detected from the nodes. If several distributions are
    /// detected, the strictest policy applies.
    package var skewPolicy: VersionSkewPolicy {
        let known = Set(nodes.compactMap(VersionSkewPolicy.find))
        return known.min { ($0.workersMaySkipMinors ? 1 : 0, $0.name) < ($1.workersMaySkipMinors ? 1 : 0, $1.name) }
            ?? VersionSkewPolicy.ofKubeadm(upgradeCheckData.isKubeadm)
    }
}
