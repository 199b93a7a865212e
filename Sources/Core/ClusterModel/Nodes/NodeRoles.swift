/// What labels and taints say that a node does for the cluster itself.
struct NodeRoles: OptionSet {
    let rawValue: Int

    /// Serves the API.
    static let apiServer = NodeRoles(rawValue: 1)
    /// Has a member of etcd.
    static let etcdMember = NodeRoles(rawValue: 2)
    /// Serves the API, and has a member of etcd unless others are said to.
    static let controlPlane = NodeRoles(rawValue: 5)

    fileprivate static let microK8s = "node.kubernetes.io/microk8s-controlplane"

    /// From what kubeadm, k3s, RKE, kops, OpenShift, MicroK8s and Typhoon write.
    fileprivate static let keys: [String: NodeRoles] = [
        "node-role.kubernetes.io/control-plane": .controlPlane,
        "node-role.kubernetes.io/controlplane": .controlPlane,
        "node-role.kubernetes.io/master": .controlPlane,
        "node-role.kubernetes.io/etcd": .etcdMember,
        // OpenShift's third vote beside two control-plane nodes.
        "node-role.kubernetes.io/arbiter": .etcdMember,
        "node-role.kubernetes.io/api-server": .apiServer,
        "kops.k8s.io/kops-controller-pki": .controlPlane,
        microK8s: .controlPlane,
        "node.kubernetes.io/controller": .controlPlane,
    ]

    /// Values of the label that came before those above.
    fileprivate static let values: [String: NodeRoles] = [
        "master": .controlPlane, "control-plane": .controlPlane, "api-server": .apiServer,
    ]

    static func isRoleKey(_ key: String) -> Bool { keys[key] != nil }
}

extension Node {
    /// It is of the control plane of MicroK8s.
    package var isMicroK8sControlPlane: Bool { labels[NodeRoles.microK8s] != nil }

    var declaredRoles: NodeRoles {
        var roles = NodeRoles()
        for (key, role) in NodeRoles.keys where labels[key] != nil || taints.contains(where: { $0.key == key }) {
            roles.formUnion(role)
        }
        if let role = labels["kubernetes.io/role"].flatMap({ NodeRoles.values[$0] }) { roles.formUnion(role) }
        return roles
    }
}
