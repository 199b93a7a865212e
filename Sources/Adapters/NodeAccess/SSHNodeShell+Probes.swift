package import NodeAPI
package import SSH
import Support

/// Runs probes from a node. The connection stays open between probes.
extension SSHNodeShell {
    package func isConnected(to node: NodeSSHTarget) -> Bool { connections[node]?.isOpen ?? false }

    /// Connects to the node, unless a connection is already open.
    package func connect(_ node: NodeSSHTarget) async throws { _ = try await connection(to: node) }

    /// Checks that the node can connect to this address. Throws the errors of
    /// ``SSH/SSHConnection/checkForwarding(to:port:limit:)``.
    package func checkForwarding(to host: String, port: Int, from node: NodeSSHTarget, limit: Duration) async throws {
        try await connection(to: node).checkForwarding(to: host, port: port, limit: limit)
    }

    /// Opens a local loopback port. Each connection to that port is forwarded through the node to `host` and `port`.
    package func forward(to host: String, port: Int, from node: NodeSSHTarget) async throws -> SSHPortForwarding {
        try await connection(to: node).forward(to: host, port: port)
    }

    /// True if the node answers within `limit`. Otherwise closes the connection, so that the next call reconnects.
    package func isReachable(_ node: NodeSSHTarget, within limit: Duration) async -> Bool {
        let answer = await tryOrLog { try await send("true", purpose: "check connection", to: node, timeout: limit) }
        if answer?.exitCode == 0 { return true }
        await closeConnection(node)
        return false
    }
}
