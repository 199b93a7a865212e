import NIOCore

extension SSHConnection {
    /// Logs in. Tries certificates first, then agent keys, then key files.
    func logIn(with credentials: LoadedSSHCredentials, limit: Duration) async throws {
        let keys = await SSHLoginKeys(credentials, on: loop, limit: limit)
        defer { keys.close() }
        try await perform { [endpoint] (engine, promise: EventLoopPromise<Void>) in
            let candidates = keys.candidates { engine.drive() }
            let login = SSHAuthenticator(endpoint: endpoint, candidates: candidates, notes: keys.notes)
            let operation = SSHConnectionSetupOperation(promise, step: login.step) { failure, _ in
                .connectionLost(endpoint, reason: failure.message)
            }
            engine.start(operation, limit: limit) { _ in .timedOut(endpoint, .authentication, after: limit) }
        } onCancel: { [endpoint] engine in
            engine.finish(.connectionClosed(endpoint), as: CancellationError())
        }
    }
}
