extension ControlPlane {
    /// The control-plane components that a pod runs.
    package struct Components: OptionSet, Hashable, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        /// The pod runs an API server.
        package static let apiServer = Components(rawValue: 1)
        /// The pod runs an etcd member.
        package static let etcdMember = Components(rawValue: 2)
        /// The pod runs a member of the separate etcd for events.
        package static let eventsEtcdMember = Components(rawValue: 4)
    }

    /// True if the namespace holds the cluster's own components, as `kube-system` does.
    package static func isSystemNamespace(_ namespace: String) -> Bool {
        namespace == "kube-system" || namespace.hasPrefix("openshift-")
    }
}

extension ControlPlane.Components {
    /// Detects which control-plane components a pod runs, from the names of its containers, images or commands.
    package init(naming names: [String]) {
        self = []
        if names.contains(where: Self.apiServerNames.contains) { insert(.apiServer) }
        if names.contains(where: Self.etcdNames.contains) { insert(.etcdMember) }
        if names.contains(where: Self.eventsEtcdNames.contains) { insert(.eventsEtcdMember) }
    }

    /// Detects which control-plane components a pod runs, from its name, labels and host ports.
    ///
    /// - Parameter programs: The names and commands of the pod's containers, if known.
    package init(of pod: Pod, running programs: [String] = []) {
        let names = pod.possibleComponentNames
        self.init(naming: names + programs)
        // Accept the plain name "apiserver" as the Kubernetes API server only in a system namespace. In other
        // namespaces, any application could have this name.
        if ControlPlane.isSystemNamespace(pod.id.namespace), (names + programs).contains("apiserver") {
            insert(.apiServer)
        }
        if !pod.isDaemon, pod.hostPorts.contains(where: { $0.port == Self.peerPort }) { insert(.etcdMember) }
        if names.contains(where: Self.isNotMainEtcd) { remove(.etcdMember) }
    }

    /// The names that installers and self-hosted control planes give to the API server.
    private static let apiServerNames: Set<String> = ["kube-apiserver", "self-hosted-kube-apiserver"]

    /// The current and former names of etcd in kubeadm, RKE2, OpenShift and kops.
    private static let etcdNames: Set<String> = [
        "etcd", "hardened-etcd", "etcd-member", "etcd-manager", "etcd-manager-main", "etcd-server", "etcd-main",
        "kube-etcd",
    ]

    /// The current and former names that kops gives to the separate etcd that stores Kubernetes Events.
    private static let eventsEtcdNames: Set<String> = ["etcd-manager-events", "etcd-server-events"]

    /// The port on which etcd members talk to each other.
    private static let peerPort = 2380

    /// Whether the name belongs to a second etcd (for events or the network) or to an etcd tool. Such pods must not
    /// count toward the quorum of the main etcd.
    private static func isNotMainEtcd(_ name: String) -> Bool {
        name.split { !$0.isLetter }.contains { nonMemberKeywords.contains(String($0)) }
    }

    private static let nonMemberKeywords: Set<String> = [
        "backup", "calico", "cilium", "client", "events", "exporter", "gateway", "guard", "metrics", "proxy",
    ]
}

extension Pod {
    /// The control-plane components that this pod runs. If the snapshot has no data on its containers, they are
    /// inferred from the name and labels of a static pod.
    var controlPlaneComponents: ControlPlane.Components {
        if let components { return components }
        return mayRunControlPlane ? ControlPlane.Components(of: self) : []
    }

    /// True if the pod might run a control-plane component. If its containers were not inspected, only a static pod
    /// qualifies.
    var mayRunControlPlane: Bool { components.map { !$0.isEmpty } ?? (isMirror || owner?.kind == "Node") }

    /// The pod's name and labels such as `component`. They might show which control-plane component it runs.
    ///
    /// For a DaemonSet pod, only the DaemonSet's name is used. Metrics exporters often carry the labels of the
    /// component they monitor.
    fileprivate var possibleComponentNames: [String] {
        if isDaemon { return owner.map { [$0.name] } ?? [] }
        let end = node.map { "-\($0)" } ?? ""
        let name = id.name.hasSuffix(end) ? String(id.name.dropLast(end.count)) : id.name
        return [name] + Self.namingLabels.compactMap { labels[$0] }
    }

    private static let namingLabels = [
        "component", "k8s-app", "app", "app.kubernetes.io/name", "app.kubernetes.io/component",
    ]
}
