import Config
package import Execution
package import SSH

/// The Docker engine of a node, as a socket on this machine.
extension SSHNodeShell {
    /// Each connection to the socket is carried on to the node's engine by its own client, as that user or as root.
    ///
    /// - Throws: ``SSHError``, or ``EngineAccessError``.
    package func forwardDockerSocket(of node: NodeSSHTarget) async throws -> SSHCommandForwarding {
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

/// The node's engine cannot be used by the user who logs in.
package struct DockerAccessError: Error, Hashable, Sendable, CustomStringConvertible {
    package var node: String
    package var user: String
    /// What its client said.
    package var clientMessage: String

    package var description: String {
        "\(node): \(user) cannot use the Docker engine there" + (clientMessage.isEmpty ? "" : " (\(clientMessage))")
            + ": is it up, and is \(user) in the group docker, or allowed sudo without a password?"
    }
}
