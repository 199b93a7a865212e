import NIOCore
import NIOPosix

extension SSHConnection {
    /// Connects through the `ssh` program. Uses the same keys and trusts the same servers as a libssh2 connection.
    static func connect(
        by program: OpenSSHProgram,
        _ route: SSHConnectionParameters,
        login: LoadedSSHCredentials,
        hostKeys: HostKeyPolicy
    ) async throws -> SSHConnection {
        let files = OpenSSHTempFiles(folder: try PrivateTempFolder())
        let keys = await SSHLoginKeys(login, on: route.loop, limit: route.timeouts.authenticate)
        defer { keys.close() }
        do {
            let relay = try await logIn(by: program, route, files, keys, hostKeys)
            do { return try await open(files.controlSocket, of: relay) } catch {
                route.loop.execute { relay.value.disconnect() }
                throw error
            }
        } catch {
            files.folder.remove()
            throw error
        }
    }

    private static func logIn(
        by program: OpenSSHProgram,
        _ route: SSHConnectionParameters,
        _ files: OpenSSHTempFiles,
        _ keys: SSHLoginKeys,
        _ hostKeys: HostKeyPolicy
    ) async throws -> NIOLoopBound<HostKeyVerifyingSSHProxy> {
        let (endpoint, loop, timeouts) = (route.endpoint, route.loop, route.timeouts)
        let agent = try await loop.submit { NIOLoopBound(EmbeddedSSHAgent(keys), eventLoop: loop) }.get()
        let (tried, identities) = try await loop.submit { (agent.value.triedCredentials, agent.value.keyFiles) }.get()
        try files.write(endpoint, identities: identities, keepalive: timeouts.keepalive)
        try files.write(hostKeys.knownHosts, about: endpoint)
        let listener = try await EmbeddedSSHAgent.listen(agent, at: files.agentSocket, on: loop)
        defer { listener.close(promise: nil) }
        let relay = try await route.open { loop in
            let relay = HostKeyVerifyingSSHProxy(endpoint, on: loop) { key in
                // If the server sends a host certificate instead of a plain key, skip Evenkeel's check. The `ssh`
                // program checks host certificates itself.
                guard !key.type.hasSuffix(SSHUserCertificate.suffix) else { return }
                try hostKeys.verify(key, of: endpoint)
                try files.write(hostKeys.knownHosts, about: endpoint)
            }
            relay.ended.futureResult.whenComplete { _ in files.folder.remove() }
            return relay
        }
        let promise = loop.makePromise(of: Void.self)
        loop.execute {
            relay.value.logIn(program.command(files), controlSocket: files.controlSocket, timeouts, promise)
        }
        do {
            try await withTaskCancellationHandler {
                try await promise.futureResult.get()
            } onCancel: {
                loop.execute { relay.value.abort(CancellationError()) }
            }
        } catch SSHError.authenticationRefused(endpoint, _, let offered, _) {
            throw SSHError.authenticationRefused(endpoint, tried: tried, offered: offered, rsaSignatureTooOld: false)
        }
        return relay
    }

    /// Connects to the control socket of the `ssh` process. All SSH channels go through this socket. Closing this
    /// connection ends the `ssh` process.
    private static func open(
        _ master: String,
        of relay: NIOLoopBound<HostKeyVerifyingSSHProxy>
    ) async throws -> SSHConnection {
        let loop = relay.eventLoop
        let engine = try await loop.flatSubmit {
            let endpoint = relay.value.endpoint
            let engine = SSHSessionDriver(endpoint: endpoint, session: ControlMasterSession(), loop: loop)
            let bound = NIOLoopBound(engine, eventLoop: loop)
            return ClientBootstrap(group: loop)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(TCPTransport(bound.value))
                    }
                }
                .connect(unixDomainSocketPath: master)
                .map { _ in bound }
        }.get()
        return try await loop.submit {
            let ended = engine.value.closed.futureResult.flatMap {
                relay.value.disconnect()
                return relay.value.ended.futureResult
            }
            return SSHConnection(engine.value, closed: ended)
        }.get()
    }
}
