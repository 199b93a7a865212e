import NIOCore

/// How to connect to one SSH server: directly, or through an open connection to a jump host.
struct SSHConnectionParameters: Sendable {
    let endpoint: SSHEndpoint
    let timeouts: SSHTimeouts
    /// The connection to the jump host. Nil if Evenkeel connects to the server directly.
    let jumpConnection: SSHConnection?
    /// The event loop on which all work for the connection runs.
    let loop: any EventLoop

    /// Opens a connection to the server. `makeClient` runs on the event loop, and creates the object that uses the
    /// connection.
    func open<User: SSHTransportDelegate>(
        _ makeClient: @escaping @Sendable (any EventLoop) throws -> User
    ) async throws -> NIOLoopBound<User> {
        if let jumpConnection { return try await jumpConnection.dial(endpoint, timeouts: timeouts, makeClient) }
        return try await SSHDialer(endpoint: endpoint, timeouts: timeouts, makeClient: makeClient).connect(on: loop)
    }
}
