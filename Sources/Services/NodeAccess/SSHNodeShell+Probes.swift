package import Execution
package import SSH
import Support

/// Looking at things from where a node stands. The connection lives on from look to look.
extension SSHNodeShell {
    package func isConnected(to node: NodeSSHTarget) -> Bool { connections[node]?.isOpen ?? false }

    /// Connects where no connection stands.
    package func connect(_ node: NodeSSHTarget) async throws { _ = try await connection(to: node) }

    /// Runs a command that only looks.
    ///
    /// - Parameter standardInput: what it reads.
    package func runProbe(
        _ command: String,
        purpose: String,
        standardInput: String = "",
        on node: NodeSSHTarget,
        timeout: Duration
    ) async throws -> SSHCommandResult {
        try await connection(to: node).execute(
            command,
            purpose: purpose,
            standardInput: standardInput,
            timeout: timeout,
            outputLimit: 4096
        )
    }

    /// Whether the node can connect to this address; throws as ``SSH/SSHConnection/knock(at:port:limit:)``.
    package func checkForwarding(to host: String, port: Int, from node: NodeSSHTarget, limit: Duration) async throws {
        try await connection(to: node).checkForwarding(to: host, port: port, limit: limit)
    }

    /// A port of this machine's loopback whose connections the node carries on to an address.
    package func forward(to host: String, port: Int, from node: NodeSSHTarget) async throws -> SSHPortForwarding {
        try await connection(to: node).forward(to: host, port: port)
    }

    /// Whether the node itself answers within this time; one that does not is connected to anew the next time.
    package func isReachable(_ node: NodeSSHTarget, within limit: Duration) async -> Bool {
        if let result = await tryOrLog({
            try await runProbe("true", purpose: "check connection", on: node, timeout: limit)
        }
        ), result.succeeded {
            return true
        }
        await closeConnection(node)
        return false
    }
}
