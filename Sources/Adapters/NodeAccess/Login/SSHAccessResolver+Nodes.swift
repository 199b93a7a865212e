package import ClusterModel
import NIOPosix
package import NodeAPI
import Support

/// Resolves SSH access to the nodes of a cluster.
extension SSHAccessResolver {
    /// Resolves a node's SSH host, port and user.
    package mutating func target(of node: Node) -> NodeSSHTarget {
        target(node.name, labels: node.labels, address: node.address)
    }

    /// Resolves the SSH host, port and user of each node that a section of the settings names.
    ///
    /// - Parameter section: the name of that section, for the error message if the cluster has no such node.
    package mutating func targets(
        of names: Set<String>,
        in cluster: Cluster,
        for section: String
    ) throws -> [String: NodeSSHTarget] {
        var targets: [String: NodeSSHTarget] = [:]
        for name in names.sorted() {
            guard let node = cluster.node(name) else {
                let known = cluster.nodes.map(\.name).sorted().prefix(8).joined(separator: ", ")
                throw UserError(
                    """
                    \(section): `via` refers to node `\(name)`, which is not in the cluster (its nodes include \
                    \(known))
                    """
                )
            }
            targets[name] = target(of: node)
        }
        return targets
    }

    /// Creates the SSH client that runs commands on nodes. The client can reach only the nodes that this resolver has
    /// resolved before this call.
    package func makeShell() async throws -> SSHNodeShell {
        SSHNodeShell(try await options(), time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    /// Creates a runner that works on these nodes and machines in parallel.
    package func parallelRunner(
        _ nodes: [Node],
        machines: [NonNodeControlPlaneMachine] = []
    ) async throws -> ParallelNodeRunner {
        var access = self
        var targets = nodes.map { access.target(of: $0) }
        targets += machines.map { access.target(of: $0) }
        return ParallelNodeRunner(
            targets,
            try await access.options(),
            time: MonotonicWallClock(),
            on: MultiThreadedEventLoopGroup.singleton
        )
    }
}
