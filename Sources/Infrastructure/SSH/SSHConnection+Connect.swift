package import NIOCore
import Synchronization

extension SSHConnection {
    /// Connects to an SSH server, checks its host key, and logs in. Retries only if the server drops the connection
    /// before its banner.
    ///
    /// - Parameters:
    ///   - node: the node's name for the debug log.
    ///   - jump: the connection to a jump host. It stays open when the new connection closes.
    ///   - program: the fallback if libssh2 and the server have no algorithm in common.
    ///   - sharing: lets the login use and extend what earlier logins have found out.
    /// - Throws: ``SSHError``, or `CancellationError`. No connection stays open after an error.
    package static func connect(
        to endpoint: SSHEndpoint,
        node: String? = nil,
        credentials: [SSHCredential],
        hostKeys: HostKeyPolicy,
        timeouts: SSHTimeouts = SSHTimeouts(),
        retry: SSHRetryPolicy = SSHRetryPolicy(),
        through jump: SSHConnection? = nil,
        program: OpenSSHProgram? = .installed,
        sharing: SSHSharedLogins.Use? = nil,
        on group: any EventLoopGroup
    ) async throws -> SSHConnection {
        let login = try LoadedSSHCredentials(credentials)
        let route = SSHConnectionParameters(
            endpoint: endpoint,
            timeouts: timeouts,
            jumpConnection: jump,
            loop: jump?.loop ?? group.any()
        )
        let log = SSHConnectionLogger(endpoint: endpoint, node: node)
        var attempt = 1
        while true {
            do {
                try Task.checkCancellation()
                let connection = try await log.measure("connect", ["jump": jump?.endpoint.description]) {
                    guard let sharing, let program else {
                        return try await dial(route, login: login, hostKeys: hostKeys, program: program)
                    }
                    return try await sharing.logins.connect(
                        SSHSharedLogins.Request(
                            route: route,
                            keys: login,
                            hostKeys: hostKeys,
                            program: program,
                            use: sharing
                        )
                    )
                }
                connection.jump.withLock { $0 = jump }
                connection.nodeName.withLock { $0 = node }
                return connection
            } catch let error as SSHError where error.isRetryable && attempt < retry.maxAttempts {
                let delay = retry.pause(afterAttempt: attempt)
                log.retry(attempt: attempt, delay: delay, error: error)
                try await retry.clock.sleep(for: delay)
                attempt += 1
            }
        }
    }

    private static func dial(
        _ route: SSHConnectionParameters,
        login: LoadedSSHCredentials,
        hostKeys: HostKeyPolicy,
        program: OpenSSHProgram?
    ) async throws -> SSHConnection {
        do {
            return try await dial(route, login: login, hostKeys: hostKeys, hasNoFallback: program == nil)
        } catch SSHError.noCommonAlgorithm(let endpoint, let mismatch) {
            guard let program else { throw SSHError.noCommonAlgorithm(endpoint, mismatch) }
            return try await connect(by: program, route, login: login, hostKeys: hostKeys).connection
        }
    }

    /// Connects with libssh2.
    ///
    /// - Parameter hasNoFallback: false if the `ssh` program can take over when libssh2 lacks a host key type.
    static func dial(
        _ route: SSHConnectionParameters,
        login: LoadedSSHCredentials,
        hostKeys: HostKeyPolicy,
        hasNoFallback: Bool
    ) async throws -> SSHConnection {
        let endpoint = route.endpoint
        let known = hostKeys.knownHosts.keyTypes(host: endpoint.listedHost, port: endpoint.listedPort)
        let driver = try await route.open { loop in
            SSHSessionDriver(
                endpoint: endpoint,
                session: try LibSSH2Session(known, hasNoFallback: hasNoFallback),
                loop: loop
            )
        }
        let connection = try await route.loop.submit { SSHConnection(driver.value) }.get()
        do {
            let key = try await connection.handshake(limit: route.timeouts.handshake)
            try hostKeys.verify(key, of: endpoint)
            try await connection.logIn(with: login, limit: route.timeouts.authenticate)
            // Behind a jump host, TCP keepalive cannot detect a dead server. So probe the server with SSH messages
            // instead.
            if route.jumpConnection != nil {
                route.loop.execute { driver.value.scheduleLivenessProbe(every: route.timeouts.keepalive) }
            }
            return connection
        } catch {
            await connection.close()
            throw error
        }
    }

    private func handshake(limit: Duration) async throws -> SSHPublicKey {
        try await perform { [endpoint] driver, promise in
            let operation = SSHConnectionSetupOperation(promise) { session in
                if let mismatch = session.findAlgorithmMismatch() {
                    return .done(.failure(.noCommonAlgorithm(endpoint, mismatch)))
                }
                return session.handshake().map { .success($0) }
            } mapError: { failure, _ in
                .handshakeFailed(endpoint, reason: failure.message)
            }
            driver.start(operation, limit: limit) { session in
                .timedOut(endpoint, session.hasBanner ? .keyExchange : .banner, after: limit)
            }
        } onCancel: { [endpoint] driver in
            driver.finish(.connectionClosed(endpoint), as: CancellationError())
        }
    }
}

extension NonBlockingResult {
    func map<Other>(_ transform: (Value) -> Other) -> NonBlockingResult<Other> {
        switch self {
        case .done(let value): .done(transform(value))
        case .wouldBlock: .wouldBlock
        case .failed(let failure): .failed(failure)
        }
    }
}
