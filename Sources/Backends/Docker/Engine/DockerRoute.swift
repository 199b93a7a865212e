/// A way to the Engine API of one of a swarm's managers.
package protocol DockerRoute: Sendable {
    /// The manager, for messages.
    var name: String { get }

    /// Opens the way; again where what it led to before is of no use any more.
    ///
    /// - Throws: `ControlError`: `.unreachable` where it may do better a little later.
    func open() async throws -> any DockerConnection

    /// Closes for good what the way itself keeps open.
    func close() async
}

/// Where a way leads: a socket on this machine that is, or is carried on to, an engine's own.
package protocol DockerConnection: Sendable {
    /// The path of a Unix socket that nobody but this user may open: whoever can is root on the manager.
    var socket: String { get }

    func close() async
}

/// The engine of this machine.
package struct LocalDockerEngine: DockerRoute, DockerConnection {
    package let socket: String
    package var name: String { socket }

    /// - Parameter socket: for example `/var/run/docker.sock`.
    package init(socket: String) { self.socket = socket }

    package func open() async throws -> any DockerConnection { self }
    package func close() async {}
}
