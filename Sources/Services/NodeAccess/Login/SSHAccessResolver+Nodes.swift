package import ClusterModel
package import Execution
import NIOPosix
import Support

/// Resolves SSH access to the nodes of a cluster.
extension SSHAccessResolver {
    /// Resolves a node's SSH host, port and user.
    package mutating func target(of node: Node) -> NodeSSHTarget {
        target(node.name, labels: node.labels, address: node.address)
    }

    /// Resolves the SSH targets of nodes that the settings name.
    ///
    /// - Parameter section: the section of the settings, for the error message if the cluster has no such node.
    package mutating func targets(
        of names: Set<String>,
        in cluster: Cluster,
        for section: String
    ) throws -> [String: NodeSSHTarget] {
        var targets: [String: NodeSSHTarget] = [:]
        for name in names.sorted() {
            guard let node = cluster.node(name) else {
                let known = cluster.nodes.map(\.name).sorted().prefix(8).joined(separator: ", ")
                throw UserError("\(section): via: the cluster has no node `\(name)`: correct the name (\(known))")
            }
            targets[name] = target(of: node)
        }
        return targets
    }

    /// Creates the SSH client that runs commands on nodes. The client can reach every node whose SSH options this
    /// resolver has resolved so far.
    package func makeShell() async throws -> SSHNodeShell {
        SSHNodeShell(try await options(), time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    /// Creates a runner that works on these nodes in parallel.
    package func parallelRunner(_ nodes: [Node]) async throws -> ParallelNodeRunner {
        var access = self
        let targets = nodes.map { access.target(of: $0) }
        return ParallelNodeRunner(
            targets,
            try await access.options(),
            time: MonotonicWallClock(),
            on: MultiThreadedEventLoopGroup.singleton
        )
    }
}
