import Config
package import NodeAPI
package import SSH

extension SSHNodeShell {
    /// Opens a local socket that leads to the node's Docker engine. Each connection to the socket runs `docker system
    /// dial-stdio` on the node, with sudo if needed.
    ///
    /// - Throws: ``SSHError``, or ``DockerAccessError``.
    package func forwardDockerSocket(of node: NodeSSHTarget) async throws -> UnixSocketToRemoteCommand {
        let command = try await dockerCommand(of: node) + " system dial-stdio"
        return try await reconnectingOnce(node) { try await $0.forward(toCommand: command) }
    }

    private func dockerCommand(of node: NodeSSHTarget) async throws -> String {
        var clients = ["docker"]
        if options.usesSudo, node.ssh.user != options.rootName { clients.append("sudo -n docker") }
        var clientMessage = ""
        for client in clients {
            let result = try await reconnectingOnce(node) { connection in
                try await connection.execute(
                    "\(client) version --format ok",
                    purpose: "check container engine",
                    timeout: Self.shortCommandTimeout
                )
            }
            if result.succeeded { return client }
            clientMessage =
                result.standardError.text.split(whereSeparator: \.isNewline).first.map(String.init) ?? clientMessage
        }
        throw DockerAccessError(node: node.node, user: node.ssh.user, clientMessage: clientMessage)
    }
}

/// The login user cannot use the node's Docker engine.
package struct DockerAccessError: Error, Hashable, Sendable, CustomStringConvertible {
    package var node: String
    package var user: String
    /// The error message of the `docker` command.
    package var clientMessage: String

    package var description: String {
        "\(node): user \(user) cannot access the Docker engine" + (clientMessage.isEmpty ? "" : " (\(clientMessage))")
            + "; check that Docker is running and that \(user) is in the docker group or has passwordless sudo"
    }
}
