package import ClusterModel
import Config

/// The way in which a Kubernetes cluster was installed. It decides which playbook can upgrade the cluster.
package struct KubernetesInstallationType: Equatable, Sendable {
    package enum UpgradeMethod: Equatable, Sendable {
        /// The name of a built-in playbook.
        case playbook(String)
        /// A cloud provider or a controller upgrades the cluster. Evenkeel's plan only checks that the upgrade can
        /// work.
        case managed
        case ownPlaybook
    }

    package var name: String
    package var upgrade: UpgradeMethod
    /// The path of the guide below `docs/`, with its anchor.
    package var guide: String

    package var playbook: String? {
        if case .playbook(let name) = upgrade { name } else { nil }
    }
}

extension KubernetesInstallationType {
    /// A plain kubeadm cluster: no other installer was detected. The API does not show whether its binaries come from
    /// system packages.
    package static let kubeadm = KubernetesInstallationType(
        name: "kubeadm",
        upgrade: .playbook("kubeadm-upgrade"),
        guide: "upgrading.md"
    )
    package static let kubeadmFiles = plainFiles("kubeadm from standalone binaries")
    package static let kubespray = KubernetesInstallationType(
        name: "Kubespray",
        upgrade: .playbook("kubespray-upgrade"),
        guide: "distributions.md#kubespray"
    )

    private enum DetectionRule {
        case installer(DetectedClusterInstaller)
        /// A distribution's name. It is compared with the name of the cluster's ``VersionSkewPolicy``, which already
        /// detects distributions.
        case distribution(String)
        case nodeLabel(String)
        case kubeadmOn(OSFamily)

        func isShown(by cluster: Cluster, distribution: String) -> Bool {
            switch self {
            case .installer(let sign): cluster.upgradeCheckData.installerSigns.contains(sign)
            case .distribution(let name): distribution == name
            case .nodeLabel(let key): cluster.nodes.contains { $0.labels[key] != nil }
            case .kubeadmOn(let family):
                distribution == "kubeadm" && cluster.nodes.contains { OSFamily(prettyName: $0.systemImage) == family }
            }
        }
    }

    /// The first matching row wins, so the order matters. Machine controllers come before the distributions they
    /// install. Installers come before kubeadm.
    private static let table: [(sign: DetectionRule, kind: KubernetesInstallationType)] = [
        (.distribution("EKS"), managed("EKS")),
        (.distribution("GKE"), managed("GKE")),
        (.distribution("AKS"), managed("AKS")),
        (.distribution("OpenShift"), managed("OpenShift")),
        (.distribution("kops"), managed("kops")),
        // This label is `LabelWorkerPool` in the package `constants` of gardener/gardener.
        (.nodeLabel("worker.gardener.cloud/pool"), managed("Gardener")),
        (.installer(.clusterAPI), managed("Cluster API")),
        (
            .distribution("k3s"),
            KubernetesInstallationType(
                name: "k3s",
                upgrade: .playbook("k3s-upgrade"),
                guide: "distributions.md#k3s-and-rke2"
            )
        ),
        (
            .distribution("RKE2"),
            KubernetesInstallationType(
                name: "RKE2",
                upgrade: .playbook("rke2-upgrade"),
                guide: "distributions.md#k3s-and-rke2"
            )
        ),
        (
            .distribution("k0s"),
            KubernetesInstallationType(name: "k0s", upgrade: .playbook("k0s-upgrade"), guide: "distributions.md#k0s")
        ),
        (
            .distribution("Talos"),
            KubernetesInstallationType(
                name: "Talos",
                upgrade: .playbook("talos-upgrade"),
                guide: "distributions.md#talos"
            )
        ),
        (
            .distribution("MicroK8s"),
            KubernetesInstallationType(name: "MicroK8s", upgrade: .ownPlaybook, guide: "playbooks.md")
        ),
        (.installer(.kubespray), kubespray),
        (.installer(.kubeKey), plainFiles("KubeKey")),
        (.installer(.sealos), plainFiles("Sealos")),
        // Flatcar has no package manager.
        (.kubeadmOn(.flatcar), plainFiles("kubeadm on Flatcar")),
        (.distribution("kubeadm"), kubeadm),
    ]

    package static var all: [KubernetesInstallationType] { table.map(\.kind) + [kubeadmFiles] }

    /// Detects from the cluster's objects how it was installed. Nil if they do not show it.
    package init?(of cluster: Cluster) {
        let distribution = cluster.skewPolicy.name
        guard let row = Self.table.first(where: { $0.sign.isShown(by: cluster, distribution: distribution) }) else {
            return nil
        }
        self = row.kind
    }

    private static func managed(_ name: String) -> KubernetesInstallationType {
        KubernetesInstallationType(name: name, upgrade: .managed, guide: "support.md#managed-kubernetes")
    }

    private static func plainFiles(_ name: String) -> KubernetesInstallationType {
        KubernetesInstallationType(
            name: name,
            upgrade: .playbook("kubeadm-upgrade-binaries"),
            guide: "distributions.md#kubeadm-binaries"
        )
    }
}
