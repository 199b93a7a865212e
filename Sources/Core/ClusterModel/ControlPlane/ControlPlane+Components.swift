extension ControlPlane {
    /// What a pod does for the cluster itself.
    package struct Components: OptionSet, Hashable, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        /// Serves the API.
        package static let apiServer = Components(rawValue: 1)
        /// Has a member of etcd.
        package static let etcdMember = Components(rawValue: 2)
        /// Has a member of the second etcd that keeps the events.
        package static let eventsEtcdMember = Components(rawValue: 4)
    }

    /// Whether the cluster's own components have their pods there.
    package static func isSystemNamespace(_ namespace: String) -> Bool {
        namespace == "kube-system" || namespace.hasPrefix("openshift-")
    }
}

extension ControlPlane.Components {
    /// What the names of containers, images or commands tell.
    package init(naming names: [String]) {
        self = []
        if names.contains(where: Self.servers.contains) { insert(.apiServer) }
        if names.contains(where: Self.members.contains) { insert(.etcdMember) }
        if names.contains(where: Self.eventMembers.contains) { insert(.eventsEtcdMember) }
    }

    /// What a pod of the cluster's own tells by its name, its labels and its ports.
    ///
    /// - Parameter programs: what its containers are called and run, where that counts.
    package init(of pod: Pod, running programs: [String] = []) {
        let names = pod.ownNames
        self.init(naming: names + programs)
        // Elsewhere it may be anybody's.
        if ControlPlane.isSystemNamespace(pod.id.namespace), (names + programs).contains("apiserver") {
            insert(.apiServer)
        }
        if !pod.isDaemon, pod.hostPorts.contains(where: { $0.port == Self.peerPort }) { insert(.etcdMember) }
        if names.contains(where: Self.isNotMainEtcd) { remove(.etcdMember) }
    }

    /// As every installer calls it, and as a control plane that hosts itself does.
    private static let servers: Set<String> = ["kube-apiserver", "self-hosted-kube-apiserver"]

    /// As kubeadm, RKE2, OpenShift and kops call it, or did.
    private static let members: Set<String> = [
        "etcd", "hardened-etcd", "etcd-member", "etcd-manager", "etcd-manager-main", "etcd-server", "etcd-main",
        "kube-etcd",
    ]

    /// As kops calls it, or did.
    private static let eventMembers: Set<String> = ["etcd-manager-events", "etcd-server-events"]

    /// Members of etcd talk to one another there.
    private static let peerPort = 2380

    /// Some installers run a second etcd for events or for the network, whose members would spoil the count of a majority.
    /// Others run programs of the same image that are no members.
    private static func isNotMainEtcd(_ name: String) -> Bool {
        name.split { !$0.isLetter }.contains { nonMemberKeywords.contains(String($0)) }
    }

    private static let nonMemberKeywords: Set<String> = [
        "backup", "calico", "cilium", "client", "events", "exporter", "gateway", "guard", "metrics", "proxy",
    ]
}

extension Pod {
    /// What it does for the cluster. Where nobody has looked at its containers, the name and labels of a static pod tell it.
    var controlPlaneComponents: ControlPlane.Components {
        if let components { return components }
        return mayRunControlPlane ? ControlPlane.Components(of: self) : []
    }

    /// False for a pod that does nothing for the cluster itself, whatever its name.
    var mayRunControlPlane: Bool { components.map { !$0.isEmpty } ?? (isMirror || owner?.kind == "Node") }

    /// What it is called, without its node's name, which the kubelet puts behind it.
    ///
    /// Of a DaemonSet only the name counts: those that watch a component have its labels.
    fileprivate var ownNames: [String] {
        if isDaemon { return owner.map { [$0.name] } ?? [] }
        let end = node.map { "-\($0)" } ?? ""
        let name = id.name.hasSuffix(end) ? String(id.name.dropLast(end.count)) : id.name
        return [name] + Self.namingLabels.compactMap { labels[$0] }
    }

    private static let namingLabels = [
        "component", "k8s-app", "app", "app.kubernetes.io/name", "app.kubernetes.io/component",
    ]
}
