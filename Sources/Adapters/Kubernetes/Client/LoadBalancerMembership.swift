import BackendAPI
import ClusterModel
import Support
import Synchronization

/// Takes cordoned nodes out of a load balancer, and puts them back.
///
/// A drain does not evict an ingress controller that is a DaemonSet, so its node would get requests until it goes down.
final class LoadBalancerMembership: Sendable {
    private let balancer: any NodeLoadBalancer
    private let time: any WallClock
    /// The nodes that this process has taken out. A run confirms its cordon before each step.
    private let nodesOut = Mutex<Set<String>>([])
    private let isCancelled = Atomic<Bool>(false)

    static let idleTimeout: Duration = .seconds(300)
    private static let pollInterval: Duration = .seconds(1)

    init(_ balancer: any NodeLoadBalancer, time: any WallClock) { (self.balancer, self.time) = (balancer, time) }

    /// Stops new connections to the node.
    ///
    /// - Parameter isNewCordon: false if an earlier process might have taken the node out already.
    func takeOut(_ node: String, isNewCordon: Bool) async throws {
        if !isNewCordon, nodesOut.withLock({ $0.contains(node) }) { return }
        do { try await balancer.startDraining(node) } catch ClusterAPIError.unexpected(let reason) {
            throw ClusterAPIError.unexpected(
                "\(reason); fix the command and retry, or return the node to service with `evenkeel uncordon \(node)`"
            )
        }
        // A repeated `out` can let sticky sessions back in.
        if !isNewCordon { _ = try await balancer.finishDraining(node) }
        nodesOut.withLock { _ = $0.insert(node) }
    }

    /// Returns when the node is out of the load balancer, and has no open connection.
    func waitUntilIdle(_ node: String) async throws {
        try await takeOut(node, isNewCordon: false)
        let deadline = time.now + Self.idleTimeout
        while try await !balancer.finishDraining(node) {
            guard time.now < deadline, !isCancelled.load(ordering: .relaxed) else {
                throw NodeStillServingError(
                    """
                    the load balancer still has connections to \(node): close them, or check that the `balancer.idle` \
                    command is correct
                    """
                )
            }
            try await time.sleep(until: time.now + Self.pollInterval)
        }
    }

    func putBack(_ node: String) async throws {
        nodesOut.withLock { _ = $0.remove(node) }
        try await balancer.enable(node)
    }

    func cancelWaits() { isCancelled.store(true, ordering: .relaxed) }

    /// Returns a warning if the load balancer knows none of the nodes. An unreachable one fails the first cordon.
    func warning(ifUnawareOf nodes: [String]) async -> SnapshotWarning? {
        let isKnown = await tryOrLog { try await balancer.knowsAny(of: nodes) } ?? true
        if isKnown { return nil }
        return .remark(
            """
            no node matches a server name in the load balancer, so traffic would still be sent to nodes that are down
            """,
            fix: """
                correct `balancer.servers` so that it matches the load balancer's server names (`$HOST` expands to the \
                node name)
                """,
            isWarning: true
        )
    }
}
