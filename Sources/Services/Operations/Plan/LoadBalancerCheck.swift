import ClusterModel
import Config
import Monitoring
import PlanModel
import Rollout

/// Keeps a plan from taking all working servers of a backend out of the load balancer.
///
/// A backend whose servers are all on one node has no other server to keep, so it limits nothing.
struct LoadBalancerCheck: Sendable {
    /// The servers of one backend, in the order of their names.
    private struct Backend {
        var name: String
        var working: [ServiceObservation]
        var others: [ServiceObservation]

        var workingNodes: Set<String> { Set(working.compactMap(\.node)) }
    }

    private var backends: [Backend] = []
    /// The warning if the load balancer could not be asked.
    private(set) var warnings: [Finding] = []

    private static let nameLabel = "kubernetes.io/hostname"

    init(_ answers: [ServiceObservation: ServiceObservation.Answer] = [:]) {
        let servers = Dictionary(grouping: answers.keys.sorted { $0.name < $1.name }, by: \.service)
        backends = servers.sorted { $0.key < $1.key }.map { name, servers in
            Backend(
                name: name,
                working: servers.filter { answers[$0] == .works },
                others: servers.filter { answers[$0] != .works }
            )
        }
    }

    /// Asks the load balancer, if the cluster has one whose state can be read.
    static func read(
        _ settings: Settings,
        through access: any ClusterAccess,
        in cluster: Cluster
    ) async throws -> LoadBalancerCheck {
        let observer = try await HAProxyObserver.open(
            access.loadBalancerSettings(settings),
            try access.ssh(settings),
            nodes: cluster.nodes.map(\.name)
        )
        guard let observer else { return LoadBalancerCheck() }
        var check = LoadBalancerCheck()
        do { check = LoadBalancerCheck(try await observer.observe()) } catch {
            check.warnings = [
                Finding(
                    rule: .notChecked,
                    severity: .warning,
                    message: "the state of the load balancer's servers is unknown: \(error)",
                    fix: "make sure HAProxy responds on the socket in `balancer.haproxy`, and plan again"
                )
            ]
        }
        await observer.close()
        try Task.checkCancellation()
        return check
    }

    /// Blocks each node that has the last working server of a backend.
    var obstacles: [Finding] {
        backends.compactMap { backend in
            guard backend.workingNodes.count == 1, let node = backend.workingNodes.first else { return nil }
            let others = backend.others.filter { $0.node != node }
            if others.isEmpty { return nil }
            let (last, broken) = (Self.names(of: backend.working), Self.names(of: others))
            return Finding(
                rule: .lastServer,
                severity: .obstacle,
                node: node,
                message: "\(node) hosts the last healthy server in load balancer backend \(backend.name) (\(last))",
                fix: "restore another server in that backend (\(broken)), then plan again"
            )
        }
    }

    /// Adds a pool for the working servers of each backend that one wave could take out together. The plan file keeps
    /// its pools, so they also hold when a run plans its waves again.
    func limiting(_ policy: MaintenancePolicy, in cluster: Cluster) -> MaintenancePolicy {
        var policy = policy
        for backend in backends {
            let names = backend.workingNodes.compactMap { cluster.node($0)?.labels[Self.nameLabel] }.sorted()
            guard names.count > 1, names.count <= policy.nodesOut(of: cluster.nodes.count) else { continue }
            let members = LabelSelector.Requirement(key: Self.nameLabel, operator: .in, values: names)
            let pool = NodePoolMaxUnavailable(
                selector: LabelSelector(matchExpressions: [members]),
                maxOut: .count(names.count - 1)
            )
            if !policy.pools.contains(pool) { policy.pools.append(pool) }
        }
        return policy
    }

    private static func names(of servers: [ServiceObservation]) -> String {
        servers.map(\.name).joined(separator: ", ")
    }
}
