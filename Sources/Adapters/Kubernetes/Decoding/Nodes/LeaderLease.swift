import ClusterModel

/// A Lease, for example for the scheduler's leader election.
struct LeaderLease: Hashable {
    var id: PodID
    /// The node of the Lease holder. Taken from the `holderIdentity`, which has the form `NODE_UUID`, or `NODE` for a role.
    var node: String?
    /// The `holderIdentity`. Empty if the Lease is not held.
    var holder: String
    /// The host name, if this is the identity Lease of an API server. Each API server has one since Kubernetes 1.26.
    var apiHost: String?

    static let components: Set<String> = ["kube-controller-manager", "kube-scheduler"]

    /// True for the Lease that Evenkeel's runs use as the cluster lock.
    var isEvenkeelLock: Bool { id == PodID(namespace: "kube-system", name: "evenkeel") }

    /// True if the holder loses the Lease even in a short outage of the API.
    private(set) var isShort = false

    var isElection: Bool { Self.components.contains(key) || node == holder }

    /// The name, with the namespace unless that is `kube-system`.
    var key: String { id.namespace == "kube-system" ? id.name : "\(id)" }

    private static let maxRoleSeconds = 30

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var spec: [String: String] = [:]
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": spec = try cursor.map()
            default: try cursor.skip()
            }
        }
        id = head.id
        holder = spec["holderIdentity"] ?? ""
        node = holder.lastIndex(of: "_").map { String(holder[..<$0]) }
        let seconds = spec["leaseDurationSeconds"].flatMap { Int($0) } ?? .max
        isShort =
            seconds <= Self.maxRoleSeconds && !holder.isEmpty && !isEvenkeelLock && id.namespace != "kube-node-lease"
        if node == nil, isShort { node = holder }
        if head.labels["apiserver.kubernetes.io/identity"] == "kube-apiserver" {
            apiHost = head.labels["kubernetes.io/hostname"]
        }
    }
}
