// Forwarding to a command: connections to a socket here come out at its standard input and output.
import NIOCore
import NIOPosix

/// A Unix socket of this user's own whose connections each run a command on the server.
///
/// A port of the loopback would let every user of this machine run it.
package final class SSHCommandForwarding: Sendable {
    /// The socket's path.
    package let socket: String
    private let folder: PrivateTempFolder
    private let forwarding: SSHPortForwarding

    fileprivate init(_ forwarding: SSHPortForwarding, socket: String, in folder: PrivateTempFolder) {
        self.forwarding = forwarding
        self.socket = socket
        self.folder = folder
    }

    /// Stops listening, closes every connection, and takes the socket away. Closing twice is fine.
    package func close() async {
        await forwarding.close()
        folder.remove()
    }
}

extension SSHConnection {
    /// Listens on a Unix socket in a folder that only this user may enter; for each connection to it the server runs
    /// `command`, whose output on the error stream is dropped.
    ///
    /// - Throws: what the machine says where there can be no such folder or socket.
    package func forward(toCommand command: String) async throws -> SSHCommandForwarding {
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
            return SSHCommandForwarding(
                SSHPortForwarding(listener, port: 0, children: children),
                socket: socket,
                in: folder
            )
        } catch {
            folder.remove()
            throw error
        }
    }
}
