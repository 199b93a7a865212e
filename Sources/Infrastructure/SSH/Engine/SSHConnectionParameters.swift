import NIOCore

/// How to connect to one SSH server: directly, or through an open connection to a jump host.
struct SSHConnectionParameters: Sendable {
    let endpoint: SSHEndpoint
    let timeouts: SSHTimeouts
    /// The connection to the jump host. Nil if Evenkeel connects to the server directly.
    let jump: SSHConnection?
    /// The event loop on which all work for the connection runs.
    let loop: any EventLoop

    /// Opens a connection to the server. `makeClient` creates the object that exchanges bytes over this connection, and
    /// is called on the event loop.
    func open<User: SSHTransportDelegate>(
        _ makeClient: @escaping @Sendable (any EventLoop) throws -> User
    ) async throws -> NIOLoopBound<User> {
        if let jump { return try await jump.dial(endpoint, timeouts: timeouts, makeClient) }
        return try await SSHDialer(endpoint: endpoint, timeouts: timeouts, makeClient: makeClient).connect(on: loop)
    }
}
