import ClusterModel

/// A Lease in `kube-system`, for example for the scheduler's leader election.
struct LeaderLease: Hashable {
    var id: PodID
    /// The node of the Lease holder. Taken from the `holderIdentity`, which has the form `NODE_UUID`.
    var node: String?
    /// The `holderIdentity`. Empty if the Lease is not held.
    var holder: String
    /// The host name, if this is the identity Lease of an API server. Each API server has one since Kubernetes 1.26.
    var apiHost: String?

    static let components: Set<String> = ["kube-controller-manager", "kube-scheduler"]

    /// True for the Lease that Evenkeel's runs use as the cluster lock.
    var isEvenkeelLock: Bool { id == PodID(namespace: "kube-system", name: "evenkeel") }

    var isElection: Bool { id.namespace == "kube-system" && Self.components.contains(id.name) }

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var name = ""
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "holderIdentity") { name = try $0.text() }
            default: try cursor.skip()
            }
        }
        id = head.id
        holder = name
        node = holder.lastIndex(of: "_").map { String(holder[..<$0]) }
        if head.labels["apiserver.kubernetes.io/identity"] == "kube-apiserver" {
            apiHost = head.labels["kubernetes.io/hostname"]
        }
    }
}
