import NIOCore

/// How one server is reached.
struct SSHConnectionRoute: Sendable {
    let endpoint: SSHEndpoint
    let timeouts: SSHTimeouts
    /// The connection through which the server is reached; nil from here.
    let jump: SSHConnection?
    /// Everything about the connection happens here.
    let loop: any EventLoop

    /// Opens a connection for a user that `makeUser` makes on the event loop.
    func open<User: SSHTransportDelegate>(
        _ makeClient: @escaping @Sendable (any EventLoop) throws -> User
    ) async throws -> NIOLoopBound<User> {
        if let jump { return try await jump.dial(endpoint, timeouts: timeouts, makeClient) }
        return try await SSHDialer(endpoint: endpoint, timeouts: timeouts, makeClient: makeClient).connect(on: loop)
    }
}
