package import BackendAPI
import ClusterModel
import HTTP

extension KubernetesClient: LeaseCapableBackend {
    /// How long Evenkeel may write after a renewal of its Lease. Short enough that every write ends before the Lease
    /// can expire.
    static let leaseFreshness: Duration = .seconds(5)

    package var leaseStore: any LeaseStore { KubernetesLeaseStore(client: self) }
}

/// Stores the cluster lock in the Lease `kube-system/evenkeel`.
private struct KubernetesLeaseStore: LeaseStore {
    private static let collection = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
    private static let path = collection + "/evenkeel"

    let client: KubernetesClient

    var sharedTime: Instant? { client.transport.serverTime }

    func read() async throws -> (terms: LeaseRecord?, stored: Lease) {
        let purpose = "get leases in namespace kube-system"
        let request = APITransport.Request(path: Self.path, purpose: purpose, isUrgent: true)
        let lease = try await client.getIfExists(request) { try Lease(json: &$0) }
        return (lease?.terms, lease ?? Lease())
    }

    func write(_ terms: LeaseRecord, over stored: Lease) async throws {
        var lease = stored
        lease.terms = terms
        let isNew = stored.resourceVersion.isEmpty
        if !isNew, !terms.holder.isEmpty, terms.holder != stored.terms.holder { lease.transitions += 1 }
        try await client.write(
            APITransport.Request(
                method: isNew ? .POST : .PUT,
                path: isNew ? Self.collection : Self.path,
                purpose: "\(isNew ? "create" : "update") leases in namespace kube-system",
                json: lease.json,
                isUrgent: true
            )
        )
    }

    func clear(_ stored: Lease) async throws {
        // Even a released Lease needs a duration above zero, because the API server rejects a duration of zero.
        let released = LeaseRecord(
            holder: "",
            acquired: stored.terms.acquired,
            renewed: sharedTime,
            duration: .seconds(1)
        )
        try await write(released, over: stored)
    }

    func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
        try await client.writeRetryPolicy.run(body)
    }
}
