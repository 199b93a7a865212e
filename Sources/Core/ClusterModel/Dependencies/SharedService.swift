/// Something in the cluster that other workloads need, such as its DNS server or a file server that runs as a pod.
package struct SharedService: Hashable, Sendable {
    /// The cases are ordered by the reach of an outage, the widest first.
    package enum Kind: Hashable, Sendable, Comparable {
        case dns
        case ingress
        case registry
        case storage
        /// One API server that pods reach at its node's address, and not through the Service `kubernetes`.
        case apiServer
    }

    package var kind: Kind
    /// The address as the users name it. Empty for DNS and ingress.
    package var address: String
    /// The workloads behind the address. Empty for an API server.
    package var servers: Set<WorkloadID>
    /// The workloads that name the address. Empty for DNS and ingress, which serve all workloads.
    package var users: Set<WorkloadID>
    /// The claims whose volumes this storage serves. They also identify users that start after the snapshot.
    package var claims: Set<ClaimID>
    /// The node of an API server.
    package var node: String?

    package init(
        _ kind: Kind,
        address: String = "",
        servers: Set<WorkloadID> = [],
        users: Set<WorkloadID> = [],
        claims: Set<ClaimID> = [],
        node: String? = nil
    ) {
        (self.kind, self.address, self.servers) = (kind, address, servers)
        (self.users, self.claims, self.node) = (users, claims, node)
    }

    /// True if pods need the service in order to stop or to start. Its users then leave a node before it does.
    package var ordersEvictions: Bool { kind == .dns || kind == .registry || kind == .storage }

    /// True if the workload needs this service. A server does not count as its own user.
    package func isUsed(by workload: WorkloadID) -> Bool {
        !servers.contains(workload) && (kind == .dns || users.contains(workload))
    }

    package func isUsed(by pod: Pod) -> Bool {
        if let workload = pod.workload {
            if servers.contains(workload) { return false }
            if users.contains(workload) { return true }
        }
        // A pod in the host network uses the name servers of its node.
        if kind == .dns { return !pod.isInHostNetwork }
        return pod.claims.contains { claims.contains(ClaimID(namespace: pod.id.namespace, name: $0)) }
    }
}

/// DaemonSets that keep copies of the same data on several nodes. No drain evicts their pods, so no PDB protects them.
package struct DataKeepingDaemons: Hashable, Sendable {
    /// Some operators create one DaemonSet for each node.
    package var workloads: Set<WorkloadID>
    /// The CSI driver whose volumes they keep. Nil if they serve their clients directly.
    package var driver: String?

    package init(workloads: Set<WorkloadID>, driver: String? = nil) {
        (self.workloads, self.driver) = (workloads, driver)
    }

    /// `driver`, or else the driver of the storage system that the names of the DaemonSets show.
    package var knownDriver: String? {
        driver
            ?? DataOwner.byVolumeDriver.keys.first { driver in
                workloads.contains { KnownServerProducts.servesVolumes($0, of: driver) }
            }
    }

    package var name: String {
        guard let first = workloads.min() else { return "" }
        return workloads.count == 1 ? "\(first)" : "\(first) (+\(workloads.count - 1))"
    }
}

/// A DaemonSet that takes requests from outside of the cluster on each of its nodes.
package struct EntryPointDaemonSet: Hashable, Sendable {
    package var workload: WorkloadID
    /// True if the requests come through a Service of the type `LoadBalancer`, which Kubernetes itself configures.
    package var isBehindLoadBalancerService: Bool

    package init(_ workload: WorkloadID, isBehindLoadBalancerService: Bool = false) {
        (self.workload, self.isBehindLoadBalancerService) = (workload, isBehindLoadBalancerService)
    }
}
