package import BackendAPI
package import ClusterModel
package import Support
import Synchronization

/// The client for a cluster's Kubernetes API.
package final class KubernetesClient: Sendable {
    let transport: APITransport
    let retryPolicy: RetryPolicy
    /// The API version of PDBs: `policy/v1` or, before Kubernetes 1.21, `policy/v1beta1`.
    let policyVersion: String
    /// The API version of an Eviction. Kubernetes 1.21 has PDBs in `policy/v1`, but evictions only in `policy/v1beta1`
    /// (kubernetes.io, API-initiated eviction).
    let evictionVersion: String
    /// The name of the kubeconfig's context.
    package let contextName: String
    let startFirstMode: Mutex<StartFirstMode>
    /// By namespace, and under nil for the whole cluster: whether RBAC allows a start-first move.
    let startFirstPermissions = Mutex<[String?: Bool]>([:])
    /// Nil if no load balancer is configured.
    let balancer: LoadBalancerMembership?
    package let lease: LeaseManager
    /// A cache of the UIDs of workloads for which Events were recorded.
    let workloadUIDs = Mutex<[WorkloadID: String]>([:])
    let watched = WatchedNodesAndProbePods()
    /// The namespace in which the last probe pod was created.
    let probeNamespace = Mutex<String?>(nil)

    var time: any WallClock { retryPolicy.time }

    /// Connects to the API server and discovers its API versions.
    ///
    /// - Parameter jitter: returns numbers from 0 to 1, which vary the delays between retries.
    /// - Throws: `ClusterAPIError`, with a one-line message.
    package static func connect(
        _ config: Kubeconfig,
        userAgent: String,
        time: any WallClock,
        rate: RequestRateLimit = .standard,
        jitter: @escaping @Sendable () -> Double = { Double.random(in: 0...1) }
    ) async throws -> KubernetesClient {
        try await connect(by: config.routes(), userAgent: userAgent, time: time, rate: rate, jitter: jitter)
    }

    /// Connects over the first route that works, and discovers the API versions.
    ///
    /// - Parameters:
    ///   - rate: the limit for all servers together.
    ///   - jitter: returns numbers from 0 to 1, which vary the retry delays.
    ///   - balancer: a cordoned node is taken out of it.
    /// - Throws: `ClusterAPIError`.
    package static func connect(
        by routes: [any APIServerRoute],
        userAgent: String,
        time: any WallClock,
        rate: RequestRateLimit = .standard,
        startFirst: StartFirstMode = .off,
        balancer: (any NodeLoadBalancer)? = nil,
        serverWait: APIServerWaiter? = nil,
        jitter: @escaping @Sendable () -> Double = { Double.random(in: 0...1) },
        onFailover: @escaping @Sendable (String) -> Void = { _ in }
    ) async throws -> KubernetesClient {
        let transport = APITransport(
            routes,
            userAgent: userAgent,
            time: time,
            rate: rate,
            serverWait: serverWait,
            onFailover: onFailover
        )
        do {
            // Retry only briefly: on the first connection, a wrong address is more likely than a restarting server. A
            // command that resumes a run waits longer, through `serverWait`.
            let briefRetries = RetryPolicy(
                time: time,
                jitter: jitter,
                timeLimit: .seconds(10),
                waitsForServer: false,
                transport: transport
            )
            let requester = RetryingAPIReader(transport: transport, retryPolicy: briefRetries)
            let release = try await serverVersion(requester).release
            let policyVersion = try await policyVersion(requester)
            let takesStableEvictions = release.map { $0 >= Version(major: 1, minor: 22) } ?? true
            return KubernetesClient(
                transport: transport,
                retryPolicy: RetryPolicy(time: time, jitter: jitter, transport: transport),
                policyVersion: policyVersion,
                evictionVersion: takesStableEvictions ? policyVersion : "policy/v1beta1",
                contextName: try await transport.currentClient().config.context,
                startFirst: startFirst,
                balancer: balancer.map { LoadBalancerMembership($0, time: time) }
            )
        } catch {
            await transport.shutdown()
            throw error
        }
    }

    private init(
        transport: APITransport,
        retryPolicy: RetryPolicy,
        policyVersion: String,
        evictionVersion: String,
        contextName: String,
        startFirst: StartFirstMode,
        balancer: LoadBalancerMembership?
    ) {
        self.transport = transport
        self.retryPolicy = retryPolicy
        self.policyVersion = policyVersion
        self.evictionVersion = evictionVersion
        self.contextName = contextName
        startFirstMode = Mutex(startFirst)
        self.balancer = balancer
        lease = LeaseManager(time: retryPolicy.time, recheckInterval: Self.leaseFreshness)
    }

    /// Closes all connections. The client cannot be used afterwards.
    package func shutdown() async throws { await transport.shutdown() }

    /// The retry policy for writes. Retries continue long enough for a single-node control plane to restart.
    var writeRetryPolicy: RetryPolicy {
        var persistence = retryPolicy
        persistence.timeLimit = .seconds(180)
        return persistence
    }

    var requester: RetryingAPIReader { RetryingAPIReader(transport: transport, retryPolicy: retryPolicy) }

    package func readServerVersion() async throws -> Version? { try await Self.serverVersion(requester).release }

    /// Reads the server's current version, which changes during a control plane upgrade.
    static func serverVersion(_ requester: RetryingAPIReader) async throws -> APIServerVersion {
        try await requester.get("/version", to: "get /version") { try APIServerVersion(json: &$0) }
    }

    private static func policyVersion(_ requester: RetryingAPIReader) async throws -> String {
        let served = try await requester.get("/apis/policy", to: "get /apis/policy") { cursor in
            var versions: [String] = []
            try cursor.object(at: "versions") { cursor in
                try cursor.array { versions.append(try $0.map()["groupVersion"] ?? "") }
            }
            return versions
        }
        for version in ["policy/v1", "policy/v1beta1"] where served.contains(version) { return version }
        let server = requester.transport.serverName
        throw ClusterAPIError.unexpected(
            "\(server) does not serve the policy API that evictions require: check that it is a Kubernetes API server"
        )
    }
}
