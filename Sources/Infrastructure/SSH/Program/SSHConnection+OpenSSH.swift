package import NIOCore
import NIOPosix

/// An `ssh` process of Evenkeel that has logged in.
struct OpenSSHLogin: Sendable {
    /// Closing this connection ends the process.
    let connection: SSHConnection
    let master: ControlMaster
    let folder: PrivateTempFolder
}

extension SSHConnection {
    /// Connects through the `ssh` program. Uses the same keys and trusts the same servers as a libssh2 connection.
    static func connect(
        by program: OpenSSHProgram,
        _ route: SSHConnectionParameters,
        login: LoadedSSHCredentials,
        hostKeys: HostKeyPolicy,
        ask: SSHAskpass.Handler? = nil
    ) async throws -> OpenSSHLogin {
        let files = OpenSSHTempFiles(folder: try PrivateTempFolder())
        let keys = await SSHLoginKeys(login, on: route.loop, limit: route.timeouts.authenticate)
        defer { keys.close() }
        do {
            let relay = try await logIn(by: program, route, files, keys, hostKeys, ask)
            do { return try await open(files, of: relay) } catch {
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
        _ hostKeys: HostKeyPolicy,
        _ ask: SSHAskpass.Handler?
    ) async throws -> NIOLoopBound<HostKeyVerifyingSSHProxy> {
        let (endpoint, loop) = (route.endpoint, route.loop)
        var timeouts = route.timeouts
        if ask != nil || keys.hasSecurityKey { timeouts.authenticate = max(timeouts.authenticate, SSHAskpass.timeout) }
        let agent = try await loop.submit { NIOLoopBound(EmbeddedSSHAgent(keys), eventLoop: loop) }.get()
        let (tried, identities) = try await loop.submit { (agent.value.triedCredentials, agent.value.keyFiles) }.get()
        let command = program.command(
            endpoint,
            files,
            identities: identities + keys.securityKeyFiles,
            keepalive: timeouts.keepalive,
            asks: ask != nil
        )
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
        loop.execute { [timeouts] in
            if let ask { agent.value.ask = { [weak relay = relay.value] in relay?.answer($0, by: ask) } }
            relay.value.logIn(command, controlSocket: files.controlSocket, timeouts, promise)
        }
        do {
            try await withTaskCancellationHandler {
                try await promise.futureResult.get()
            } onCancel: {
                loop.execute { relay.value.abort(CancellationError()) }
            }
        } catch SSHError.authenticationRefused(endpoint, _, let offered, _, let words) {
            throw SSHError.authenticationRefused(
                endpoint,
                tried: tried,
                offered: offered,
                rsaSignatureTooOld: false,
                words: words
            )
        }
        return relay
    }

    /// Connects to the control socket of the `ssh` process.
    private static func open(
        _ files: OpenSSHTempFiles,
        of relay: NIOLoopBound<HostKeyVerifyingSSHProxy>
    ) async throws -> OpenSSHLogin {
        let loop = relay.eventLoop
        let (endpoint, process) = try await loop.submit { (relay.value.endpoint, relay.value.process) }.get()
        let master = ControlMaster(socket: files.controlSocket) { process?.errorLines.last.map(String.init) }
        let engine = try await session(at: master, to: endpoint, on: loop)
        return try await loop.submit {
            let ended = engine.value.closed.futureResult.flatMap {
                relay.value.disconnect()
                return relay.value.ended.futureResult
            }
            let connection = SSHConnection(engine.value, closed: ended)
            return OpenSSHLogin(connection: connection, master: master, folder: files.folder)
        }.get()
    }

    /// Connects through the ControlMaster that the user has opened to this server. Nil if none is open.
    package static func throughControlMaster(
        of endpoint: SSHEndpoint,
        on group: any EventLoopGroup
    ) async -> SSHConnection? {
        guard let path = endpoint.controlPath, endpoint.hasControlMaster else { return nil }
        return await tryOrLog { try await joining(ControlMaster(socket: path), to: endpoint, on: group.any()) }
    }

    /// Connects to a control socket. Its `ssh` process stays when this connection is closed.
    static func joining(
        _ master: ControlMaster,
        to endpoint: SSHEndpoint,
        on loop: any EventLoop
    ) async throws -> SSHConnection {
        let engine = try await session(at: master, to: endpoint, on: loop)
        return try await loop.submit { SSHConnection(engine.value) }.get()
    }

    private static func session(
        at master: ControlMaster,
        to endpoint: SSHEndpoint,
        on loop: any EventLoop
    ) async throws -> NIOLoopBound<SSHSessionDriver> {
        try await loop.flatSubmit {
            let session = ControlMasterSession(master, on: loop)
            let engine = SSHSessionDriver(endpoint: endpoint, session: session, loop: loop)
            session.onEvent = { [weak engine] in engine?.drive() }
            let bound = NIOLoopBound(engine, eventLoop: loop)
            return ClientBootstrap(group: loop)
                .channelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(TCPTransport(bound.value))
                    }
                }
                .connect(unixDomainSocketPath: master.socket)
                .map { _ in bound }
                .flatMapErrorThrowing { error in
                    bound.value.transportClosed(reason: nil)
                    throw error
                }
        }.get()
    }
}
