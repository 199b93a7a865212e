// Drives one session on an event loop.
import NIOCore

/// Feeds a session with what arrives, sends what it writes, and steps its operations in between.
///
/// Set-up operations and channel openings go through one queue, first in, first out: libssh2 allows only one of
/// them at a time. Jobs that run have channels, hence state, of their own and take turns.
final class SSHSessionDriver: SSHTransportDelegate {
    let endpoint: SSHEndpoint
    let loop: any EventLoop
    weak var transport: (any SSHTransport)?
    /// Fulfilled when the transport is closed and the session freed.
    let closed: EventLoopPromise<Void>
    var noBannerError: () -> SSHError
    /// Called once, before anybody whose work fails with the connection is told.
    var onEnd: (() -> Void)?
    let jobs: SSHChannelScheduler
    private var session: (any SSHChannelProvider)?
    private var setup: [any SSHSessionOperation] = []
    private var isDriving = false
    private var needsAnotherPass = false
    private var isTransportClosed = false
    private var hasReadBanner = false
    private var bytesBeforeBanner = 0
    /// When bytes last came from the server.
    private(set) var lastArrival: NIODeadline
    /// The next look at the server's silence.
    var probeTask: Scheduled<Void>?
    /// Why nothing can run here any more.
    private(set) var endError: SSHError?

    init(endpoint: SSHEndpoint, session: any SSHChannelProvider, loop: any EventLoop) {
        self.endpoint = endpoint
        self.loop = loop
        self.session = session
        self.jobs = SSHChannelScheduler(endpoint: endpoint)
        self.closed = loop.makePromise()
        self.noBannerError = { .noBanner(endpoint) }
        self.lastArrival = .now()
    }

    // MARK: The transport

    func append(_ bytes: ByteBuffer) {
        session?.buffers.append(bytes)
        if !hasReadBanner { bytesBeforeBanner += bytes.readableBytes }
    }

    var isCongested: Bool {
        get { session?.buffers.isCongested ?? false }
        set {
            session?.buffers.isCongested = newValue
            if !newValue { drive() }
        }
    }

    func transportClosed(reason: String?) {
        guard !isTransportClosed else { return }
        isTransportClosed = true
        drive()
        let hasBanner = session?.hasBanner == true
        finish(hasBanner ? .connectionLost(endpoint, reason: reason ?? "the server closed it") : noBannerError())
        closed.succeed()
    }

    // MARK: Work

    /// Queues a set-up operation; when `limit` passes first, the connection is given up.
    func start<Value>(
        _ operation: SSHSetupOperation<Value>,
        limit: Duration,
        timeout: @escaping (any SSHChannelProvider) -> SSHError
    ) {
        if let endError { return operation.fail(endError) }
        operation.deadline = loop.assumeIsolated().scheduleTask(in: TimeAmount(limit)) {
            guard let session = self.session else { return }
            self.finish(timeout(session))
        }
        setup.append(operation)
        drive()
    }

    /// Queues a job; when `limit` passes before it ends, it ends with `timeout` and its channel is closed.
    func start(_ job: any SSHChannelJob, limit: Duration? = nil, timeout: SSHError? = nil) {
        if let endError { return job.fail(endError) }
        if let limit, let timeout {
            job.deadline = loop.assumeIsolated().scheduleTask(in: TimeAmount(limit)) {
                self.stop(job.id, timeout)
            }
        }
        jobs.add(job)
        drive()
    }

    /// Ends a job from outside; the others go on.
    func stop(_ id: UInt64, _ error: any Error) {
        jobs.fail(id, error)
        drive()
    }

    func disconnect() {
        guard endError == nil else { return }
        session?.disconnect()
        flush()
        finish(.connectionClosed(endpoint))
    }

    /// Fails whatever is still under way, frees the session and closes the transport.
    func finish(_ error: SSHError, as cause: (any Error)? = nil) {
        guard endError == nil else { return }
        endError = error
        onEnd?()
        onEnd = nil
        probeTask?.cancel()
        probeTask = nil
        for operation in setup { operation.fail(cause ?? error) }
        setup = []
        jobs.failAll(cause ?? error)
        if !isDriving { session = nil }
        transport?.close()
    }

    /// Whether something is under way that must be finished before anything else is opened.
    var isOpening: Bool { !setup.isEmpty || jobs.isOpening }

    // MARK: The drive

    /// Moves everything as far as it goes. A call from within asks for another turn.
    func drive() {
        guard endError == nil, let session else { return }
        guard !isDriving else {
            needsAnotherPass = true
            return
        }
        isDriving = true
        if session.buffers.inbound.readableBytes > 0 { lastArrival = .now() }
        var isMoving = true
        while isMoving, endError == nil {
            needsAnotherPass = false
            let before = session.buffers.inbound.readableBytes
            let advanced = advanceSetup(session)
            let moved = advanceJobs(session)
            flush()
            isMoving = advanced || moved || needsAnotherPass || session.buffers.inbound.readableBytes != before
        }
        isDriving = false
        if !hasReadBanner { checkBanner(session) }
        if endError != nil { self.session = nil }
    }

    /// A server may say something before its banner (RFC 4253, section 4.2), but not without end.
    private func checkBanner(_ session: any SSHChannelProvider) {
        hasReadBanner = session.hasReadBanner
        guard !hasReadBanner, bytesBeforeBanner > Self.maxBytesBeforeBanner else { return }
        finish(.handshakeFailed(endpoint, reason: "it sends \(Self.maxBytesBeforeBanner) bytes without an SSH banner"))
    }

    private static let maxBytesBeforeBanner = 65_536

    /// Only libssh2's sessions are set up here: `ssh` does that for its own.
    private func advanceSetup(_ session: any SSHChannelProvider) -> Bool {
        guard let first = setup.first, let session = session as? LibSSH2Session, first.advance(session) else {
            return false
        }
        // A caller's callback may have ended everything meanwhile.
        if !setup.isEmpty { setup.removeFirst() }
        return true
    }

    private func advanceJobs(_ session: any SSHChannelProvider) -> Bool {
        guard setup.isEmpty else { return false }
        do {
            return try jobs.advance(session) { pause in
                self.loop.assumeIsolated().scheduleTask(in: pause) {
                    self.jobs.resume()
                    self.drive()
                }
            }
        } catch {
            finish(.connectionLost(endpoint, reason: error.message))
            return false
        }
    }

    private func flush() {
        guard let bytes = session?.buffers.takeOutbound() else { return }
        transport?.send(bytes)
    }
}
