package import ClusterModel
package import Execution
import NIOPosix
import Support

/// The ways to a cluster's nodes.
extension SSHAccessResolver {
    /// How a node is reached.
    package mutating func target(of node: Node) -> NodeSSHTarget {
        target(node.name, labels: node.labels, address: node.address)
    }

    /// How nodes that the settings name are reached.
    ///
    /// - Parameter section: of the settings, for the complaint where the cluster has no such node.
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

    /// Reaches the targets that were asked for.
    package func makeShell() async throws -> SSHNodeShell {
        SSHNodeShell(try await options(), time: MonotonicWallClock(), on: MultiThreadedEventLoopGroup.singleton)
    }

    /// The machines of these nodes, all at once.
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
