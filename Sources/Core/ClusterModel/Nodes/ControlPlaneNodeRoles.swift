/// The control-plane roles that a node's labels and taints declare.
struct ControlPlaneNodeRoles: OptionSet {
    let rawValue: Int

    /// The node runs an API server.
    static let apiServer = ControlPlaneNodeRoles(rawValue: 1)
    /// The node runs an etcd member.
    static let etcdMember = ControlPlaneNodeRoles(rawValue: 2)
    /// The node has the general control-plane role. Evenkeel assumes that it runs an API server, and also etcd unless
    /// other nodes are marked as etcd nodes.
    static let controlPlane = ControlPlaneNodeRoles(rawValue: 5)

    fileprivate static let microK8s = "node.kubernetes.io/microk8s-controlplane"

    /// The role keys that kubeadm, k3s, RKE, kops, OpenShift, MicroK8s and Typhoon set.
    fileprivate static let keys: [String: ControlPlaneNodeRoles] = [
        "node-role.kubernetes.io/control-plane": .controlPlane,
        "node-role.kubernetes.io/controlplane": .controlPlane,
        "node-role.kubernetes.io/master": .controlPlane,
        "node-role.kubernetes.io/etcd": .etcdMember,
        // OpenShift's third etcd member in a cluster with two control-plane nodes.
        "node-role.kubernetes.io/arbiter": .etcdMember,
        "node-role.kubernetes.io/api-server": .apiServer,
        "kops.k8s.io/kops-controller-pki": .controlPlane,
        microK8s: .controlPlane,
        "node.kubernetes.io/controller": .controlPlane,
    ]

    /// The values of the legacy label `kubernetes.io/role`.
    fileprivate static let values: [String: ControlPlaneNodeRoles] = [
        "master": .controlPlane, "control-plane": .controlPlane, "api-server": .apiServer,
    ]

    static func isRoleKey(_ key: String) -> Bool { keys[key] != nil }
}

extension Node {
    /// True for a control-plane node of MicroK8s.
    package var isMicroK8sControlPlane: Bool { labels[ControlPlaneNodeRoles.microK8s] != nil }

    var declaredRoles: ControlPlaneNodeRoles {
        var roles = ControlPlaneNodeRoles()
        for (key, role) in ControlPlaneNodeRoles.keys
        where labels[key] != nil || taints.contains(where: { $0.key == key }) {
            roles.formUnion(role)
        }
        if let role = labels["kubernetes.io/role"].flatMap({ ControlPlaneNodeRoles.values[$0] }) {
            roles.formUnion(role)
        }
        return roles
    }
}
