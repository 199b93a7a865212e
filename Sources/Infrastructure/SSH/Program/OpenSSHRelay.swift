// The bytes between a server and the program `ssh`.
import NIOCore
import NIOPosix

/// Lets `ssh` speak with a server over a transport of this program, so that it takes the same route: the same address, jump
/// hosts and ProxyCommand. Lives on one event loop.
///
/// The server's host key passes here in clear. It is checked by the same rules as libssh2's, before `ssh` sees it; `ssh` then
/// verifies that the server holds that very key.
final class OpenSSHRelay: SSHTransportDelegate {
    let endpoint: SSHEndpoint
    let loop: any EventLoop
    weak var transport: (any SSHTransport)?
    var noBannerError: () -> SSHError
    /// What `ssh` writes is bounded by the windows of its channels.
    var isCongested = false
    /// Fulfilled when the program has ended.
    let ended: EventLoopPromise<Void>
    /// Decides about the server's key.
    private let verifyHostKey: (SSHPublicKey) throws -> Void
    private var handshakeParser = SSHHandshakeParser()
    private var isHostKeyVerified = false
    /// Bytes of the server for which there is no program yet.
    private var bufferedBytes = ByteBuffer()
    private var process: ProxyCommandProcess?
    private var program: (any Channel)?
    private var isTransportClosed = false
    private var login: EventLoopPromise<Void>?
    private var deadline: Scheduled<Void>?
    /// Why the login has failed, where this side knows it.
    private var cause: (any Error)?

    init(_ endpoint: SSHEndpoint, on loop: any EventLoop, verifyHostKey: @escaping (SSHPublicKey) throws -> Void) {
        self.endpoint = endpoint
        self.loop = loop
        self.verifyHostKey = verifyHostKey
        noBannerError = { .noBanner(endpoint) }
        ended = loop.makePromise()
    }

    // MARK: The server's side

    func append(_ bytes: ByteBuffer) {
        handshakeParser.append(bytes)
        bufferedBytes.writeImmutableBuffer(bytes)
    }

    func drive() {
        if !isHostKeyVerified, let key = handshakeParser.hostKey {
            do { try verifyHostKey(key) } catch { return abort(error) }
            isHostKeyVerified = true
        }
        guard let program, bufferedBytes.readableBytes > 0 else { return }
        program.writeAndFlush(bufferedBytes, promise: nil)
        bufferedBytes = ByteBuffer()
    }

    /// The program then says what it makes of that, and ends.
    func transportClosed(reason: String?) {
        guard !isTransportClosed else { return }
        isTransportClosed = true
        drive()
        if !handshakeParser.hasBanner { cause = cause ?? noBannerError() }
        if let program { program.close(mode: .output, promise: nil) } else { end() }
    }

    func disconnect() { abort(SSHError.connectionClosed(endpoint)) }

    /// Ends the program and the connection.
    func abort(_ error: any Error) {
        cause = cause ?? error
        transport?.close()
        if let program { program.close(promise: nil) } else { end() }
    }

    // MARK: The program's side

    /// Starts the program, and waits until it is logged in.
    func logIn(_ command: String, master: String, _ timeouts: SSHTimeouts, _ promise: EventLoopPromise<Void>) {
        if let cause { return promise.fail(cause) }
        login = promise
        let process: ProxyCommandProcess
        do { process = try ProxyCommandProcess(command, by: "/bin/sh") } catch {
            return abort(SSHError.localSetupFailed(endpoint, reason: "the program ssh does not start: \(error.reason)"))
        }
        self.process = process
        setTimeout(timeouts.handshake) { self.handshakeParser.hasBanner ? .keyExchange : .banner }
        NIOPipeBootstrap(group: loop)
            .channelInitializer { [bound = NIOLoopBound(self, eventLoop: loop)] channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(OpenSSHOutputHandler(bound.value))
                }
            }
            .takingOwnershipOfDescriptors(input: process.output, output: process.input)
            .assumeIsolated()
            .whenComplete { outcome in
                switch outcome {
                case .success(let channel):
                    self.program = channel
                    self.drive()
                    if self.isTransportClosed { channel.close(mode: .output, promise: nil) }
                    self.waitForControlSocket(master, timeouts.authenticate)
                case .failure(let error):
                    process.closePipes()
                    self.abort(error)
                }
            }
    }

    private func setTimeout(_ limit: Duration, _ phase: @escaping () -> SSHConnectionPhase) {
        deadline?.cancel()
        deadline = loop.assumeIsolated().scheduleTask(in: TimeAmount(limit)) { [endpoint] in
            self.abort(SSHError.timedOut(endpoint, phase(), after: limit))
        }
    }

    /// `ssh` makes its socket when it is logged in, and says so to nobody.
    private func waitForControlSocket(_ master: String, _ limit: Duration, isLoggingIn: Bool = false) {
        guard login != nil else { return }
        if POSIXCalls.exists(master) {
            deadline?.cancel()
            login?.succeed()
            login = nil
            return
        }
        if isHostKeyVerified, !isLoggingIn { self.setTimeout(limit) { .authentication } }
        let isLoggingIn = isHostKeyVerified
        loop.assumeIsolated().scheduleTask(in: .milliseconds(5)) {
            self.waitForControlSocket(master, limit, isLoggingIn: isLoggingIn)
        }
    }

    fileprivate func send(_ bytes: ByteBuffer) { transport?.send(bytes) }

    /// The program has closed its output.
    fileprivate func end() {
        deadline?.cancel()
        transport?.close()
        let login = login
        self.login = nil
        login?.fail(cause ?? exitError)
        process?.terminate(on: loop)
        process = nil
        program = nil
        ended.succeed()
    }

    /// What the program's last words mean.
    private var exitError: SSHError {
        let errorLine = process?.lastErrorLine ?? ""
        if let methods = errorLine.firstRange(of: "Permission denied (") {
            let offered = errorLine[methods.upperBound...].prefix { $0 != ")" }.split(separator: ",").map(String.init)
            return .authenticationRefused(endpoint, tried: [], offered: offered, rsaSignatureTooOld: false)
        }
        if errorLine.isEmpty, isTransportClosed { return .connectionLost(endpoint, reason: "the server closed it") }
        let reason = "the program ssh ended\(errorLine)"
        return isHostKeyVerified
            ? .connectionLost(endpoint, reason: reason) : .handshakeFailed(endpoint, reason: reason)
    }
}

/// Takes what the program writes.
private final class OpenSSHOutputHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let relay: OpenSSHRelay

    init(_ relay: OpenSSHRelay) { self.relay = relay }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { relay.send(unwrapInboundIn(data)) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelInactive(context: ChannelHandlerContext) { relay.end() }
}
