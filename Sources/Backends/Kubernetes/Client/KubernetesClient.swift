package import BackendAPI
import ClusterModel
package import Support
import Synchronization

/// A cluster's API, spoken to over HTTP.
package final class KubernetesClient: Sendable {
    let transport: APITransport
    let retryPolicy: RetryPolicy
    /// `policy/v1` or, before Kubernetes 1.21, `policy/v1beta1`.
    let policyVersion: String
    /// The version of an Eviction. Kubernetes 1.21 has budgets in `policy/v1`, and evictions in `policy/v1beta1` only
    /// (kubernetes.io, API-initiated eviction).
    let evictionVersion: String
    /// The kubeconfig's context.
    package let context: String
    /// Single pods start elsewhere before they end here, where nothing speaks against it.
    let startsFirst: Bool
    package let lease: LeaseManager
    /// Deployments whose single pod is to leave only when another one is Ready, as they were listed last.
    let startFirstDeployments = Mutex<Set<WorkloadID>>([])
    /// Of workloads that events were written for.
    let workloadUIDs = Mutex<[WorkloadID: String]>([:])

    var time: any WallClock { retryPolicy.time }

    /// Reaches the server and learns what it serves.
    ///
    /// - Parameter jitter: numbers from 0 to 1, by which pauses between tries differ.
    /// - Throws: `ControlError`, one line each.
    package static func connect(
        _ config: Kubeconfig,
        userAgent: String,
        time: any WallClock,
        rate: RequestRateLimit = .standard,
        jitter: @escaping @Sendable () -> Double = { Double.random(in: 0...1) }
    ) async throws -> KubernetesClient {
        try await connect(by: config.routes(), userAgent: userAgent, time: time, rate: rate, jitter: jitter)
    }

    /// Reaches a server by the first way that leads to one, and learns what it serves. Where one does not answer any
    /// more, the next way is taken.
    ///
    /// - Parameters:
    ///   - rate: how fast it may ask, whichever server answers.
    ///   - jitter: numbers from 0 to 1, by which pauses between tries differ.
    ///   - startsFirst: single pods start elsewhere before they end here, where nothing speaks against it; else only those
    ///     whose workload asks for it.
    ///   - serverWait: lets all requests wait for a server that is down, until the cluster is followed.
    ///   - passedOver: told why a way was left for another one.
    /// - Throws: `ControlError`, one line each.
    package static func connect(
        by routes: [any APIRoute],
        userAgent: String,
        time: any WallClock,
        rate: RequestRateLimit = .standard,
        startsFirst: Bool = false,
        serverWait: APIServerWait? = nil,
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
            // At the start a wrong address is likelier than a server that restarts, unless a run is to be continued.
            let briefRetries = RetryPolicy(
                time: time,
                jitter: jitter,
                limit: .seconds(10),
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
                context: try await transport.currentClient().config.context,
                startsFirst: startsFirst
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
        context: String,
        startsFirst: Bool
    ) {
        self.transport = transport
        self.retryPolicy = retryPolicy
        self.policyVersion = policyVersion
        self.evictionVersion = evictionVersion
        self.context = context
        self.startsFirst = startsFirst
        lease = LeaseManager(time: retryPolicy.time, freshness: Self.leaseFreshness)
    }

    /// Closes all connections; the client is of no use afterwards.
    package func shutdown() async throws { await transport.shutdown() }

    /// For writes: as long as a control plane of one machine may take to come back.
    var writeRetryPolicy: RetryPolicy {
        var persistence = retryPolicy
        persistence.limit = .seconds(180)
        return persistence
    }

    var requester: RetryingAPIReader { RetryingAPIReader(transport: transport, retryPolicy: retryPolicy) }

    /// What answers now: while a control plane is upgraded, it changes.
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
        let server = requester.transport.server
        throw ClusterAPIError.unexpected(
            "\(server): it serves no policy API that knows evictions: is it a Kubernetes API?"
        )
    }
}
