/// A way to connect to the Docker Engine API of one host, such as a Swarm manager.
package protocol DockerEngineConnector: Sendable {
    /// The name of the Docker host, for messages.
    var name: String { get }

    /// Opens a connection to the Docker engine. Called again if the previous connection is broken.
    ///
    /// - Throws: `ClusterAPIError`; `.unreachable` if a retry might succeed.
    func open() async throws -> any DockerConnection

    /// Permanently closes the resources that the route keeps open between connections, such as an SSH connection.
    func close() async
}

/// An open connection to a Docker engine: its local socket, or a local socket that is forwarded to it.
package protocol DockerConnection: Sendable {
    /// The path of a Unix socket. Only the current user may open it, because access to a Docker engine equals root
    /// access to its host.
    var socket: String { get }

    func close() async
}

/// The Docker engine of the computer on which Evenkeel runs.
package struct LocalDockerEngine: DockerEngineConnector, DockerConnection {
    package let socket: String
    package var name: String { socket }

    /// Creates a route to the Docker engine on the local computer.
    ///
    /// - Parameter socket: the socket's path, for example `/var/run/docker.sock`.
    package init(socket: String) { self.socket = socket }

    package func open() async throws -> any DockerConnection { self }
    package func close() async {}
}
