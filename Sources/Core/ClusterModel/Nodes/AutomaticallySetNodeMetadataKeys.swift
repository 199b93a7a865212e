/// Label, taint and annotation keys that the kubelet, a cloud or a controller sets on a Node.
///
/// Sources: the well-known keys of Kubernetes, kubeadm, K3s, RKE2, common CNI and CSI drivers, node-feature-discovery
/// and the GPU operator.
struct AutomaticallySetNodeMetadataKeys {
    private let prefixes: [String]
    /// Domains such as `karpenter.sh`. Every key in one of these domains, or in a subdomain, counts as set by the
    /// system and not by a user.
    private var domains: [String] = []
    /// A key counts as a system key if its domain contains one of these words. For example, the word `b` matches
    /// `a.b.io/name`.
    private var domainParts: Set<Substring> = []

    func contains(_ key: String) -> Bool {
        if prefixes.contains(where: key.hasPrefix) { return true }
        guard let slash = key.firstIndex(of: "/") else { return false }
        let domain = key[..<slash]
        return domains.contains { domain == $0 || domain.hasSuffix(".\($0)") }
            || !domainParts.isDisjoint(with: domain.split(separator: "."))
    }

    /// The domains of clouds, and of tools that provision, update or inspect machines.
    static let providerDomains = [
        "alibabacloud.com", "amazonaws.com", "azure.com", "cloud.google.com", "container.googleapis.com",
        "digitalocean.com", "eksctl.io", "gardener.cloud", "gke.io", "hetzner.cloud", "ibm-cloud.kubernetes.io",
        "k8s.aws", "linode.com", "oraclecloud.com", "scaleway.com", "cloud.network.openshift.io",
        "container-linux-update.v1.coreos.com", "feature.node.kubernetes.io", "flatcar-linux.net", "karpenter.sh",
        "katacontainers.io", "kubevirt.io", "machine.openshift.io", "machineconfiguration.openshift.io", "metal3.io",
        "node.openshift.io", "rke.cattle.io", "sriovnetwork.openshift.io", "talos.dev", "weave.works",
    ]

    /// The keys for zone and region. Either a cloud or an administrator sets them.
    static let topology = AutomaticallySetNodeMetadataKeys(prefixes: [
        "topology.kubernetes.io/", "failure-domain.beta.kubernetes.io/",
    ])

    static let labels = AutomaticallySetNodeMetadataKeys(
        prefixes: [
            "kubernetes.io/hostname", "kubernetes.io/arch", "kubernetes.io/os", "beta.kubernetes.io/",
            "node.kubernetes.io/instance-type", "node.kubernetes.io/windows-build",
            "node-role.kubernetes.io/control", "node-role.kubernetes.io/master", "node-role.kubernetes.io/etcd",
            "node-role.kubernetes.io/api-server", "node-role.kubernetes.io/arbiter", "kubernetes.io/role",
            "node.kubernetes.io/microk8s-", "node.kubernetes.io/controller", "kops.k8s.io/", "agentpool",
            "nvidia.com/cuda.", "nvidia.com/gfd.", "nvidia.com/gpu.", "nvidia.com/mig.capable",
            "plan.upgrade.cattle.io/", "k3s.io/", "rke2.io/", "evenkeel.io/",
            // The attributes by which Docker Swarm constraints identify a host.
            "node.id", "node.hostname", "node.role", "node.platform.", "engine.labels.",
        ],
        domains: providerDomains,
        domainParts: ["csi"]
    )

    static let taints = AutomaticallySetNodeMetadataKeys(
        prefixes: [
            "kubernetes.io/arch", "node.kubernetes.io/", "node.cloudprovider.kubernetes.io/",
            "node-role.kubernetes.io/control", "node-role.kubernetes.io/master", "node-role.kubernetes.io/etcd",
            "node-role.kubernetes.io/api-server", "node-role.kubernetes.io/arbiter", "node.cilium.io/",
            "node.cluster.x-k8s.io/uninitialized", "evenkeel.io/",
        ],
        domains: providerDomains,
        domainParts: ["csi"]
    )

    static let annotations = AutomaticallySetNodeMetadataKeys(
        prefixes: [
            "kubeadm.alpha.kubernetes.io/", "node.alpha.kubernetes.io/", "alpha.kubernetes.io/",
            "volumes.kubernetes.io/", "csi.volume.kubernetes.io/", "kubectl.kubernetes.io/",
            "nfd.node.kubernetes.io/", "cluster.x-k8s.io/", "flannel.alpha.coreos.com/", "projectcalico.org/",
            "io.cilium.", "network.cilium.io/", "k8s.ovn.org/", "node.antrea.io/", "kube-router.io/", "nvidia.com/",
            "k3s.io/", "rke2.io/", "evenkeel.io/",
        ],
        domains: providerDomains,
        domainParts: ["csi", "cattle"]
    )
}
