import NIOCore
import NIOPosix

/// A private Unix socket that starts a remote command for each connection, and carries its input and output.
///
/// A loopback port is not used, because every local user could then run the command.
package final class UnixSocketToRemoteCommand: Sendable {
    package let socketPath: String
    private let folder: PrivateTempFolder
    private let forwarding: SSHPortForwarding

    fileprivate init(_ forwarding: SSHPortForwarding, socketPath: String, in folder: PrivateTempFolder) {
        self.forwarding = forwarding
        self.socketPath = socketPath
        self.folder = folder
    }

    /// Stops listening, closes all connections and removes the socket. Safe to call twice.
    package func close() async {
        await forwarding.close()
        folder.remove()
    }
}

extension SSHConnection {
    /// Listens on a Unix socket that only this user can access. Runs `command` on the server for each connection, and
    /// discards its standard error.
    ///
    /// - Throws: the system's error if the socket or its folder cannot be created.
    package func forward(toCommand command: String) async throws -> UnixSocketToRemoteCommand {
        log.record("forward", ["to": "command"])
        let folder = try PrivateTempFolder()
        do {
            let socket = folder.path("engine.sock")
            let children = try await makeConnectionSet()
            let bootstrap = listener(
                to: .command(command),
                children,
                connectLimit: .seconds(10),
                onFailure: nil
            )
            let listener = try await bootstrap.bind(unixDomainSocketPath: socket).get()
            closeFuture.whenComplete { _ in listener.close(promise: nil) }
            return UnixSocketToRemoteCommand(
                SSHPortForwarding(listener, port: 0, children: children),
                socketPath: socket,
                in: folder
            )
        } catch {
            folder.remove()
            throw error
        }
    }
}
