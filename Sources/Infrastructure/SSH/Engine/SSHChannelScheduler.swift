import DequeModule
import NIOCore

/// Schedules the jobs (remote commands and byte streams) of one SSH session. Opens their channels one at a time, up to
/// the server's limit.
///
/// A job's callbacks may start and end other jobs while `advance` runs.
final class SSHChannelScheduler {
    private let endpoint: SSHEndpoint
    /// Starts at sshd's default for `MaxSessions`, and is lowered if the server refuses a channel.
    private var maxCommandChannels = 10
    private var waiting: Deque<any SSHChannelOperation> = []
    private var open: [any SSHChannelOperation] = []
    /// A closed channel, kept for reading. libssh2 answers keepalive requests only while it reads from a channel.
    private var keepaliveChannel: (any SSHSessionChannel)?
    private var isPaused = false

    private static let maxRefusals = 6

    init(endpoint: SSHEndpoint) { self.endpoint = endpoint }

    var isEmpty: Bool { waiting.isEmpty && open.isEmpty }

    /// True if a channel was requested, but is not completely open yet.
    var isOpening: Bool {
        guard let stage = waiting.first?.stage else { return false }
        return switch stage {
        case .opening, .requesting: true
        case .waiting, .streaming, .closing, .ended: false
        }
    }

    /// True while a channel for a command is being opened. This is normally immediate, unlike a channel for TCP
    /// forwarding.
    var isOpeningCommandChannel: Bool { isOpening && waiting.first?.isCommand == true }

    func add(_ job: any SSHChannelOperation) { waiting.append(job) }

    func fail(_ id: UInt64, _ error: any Error) {
        let job = waiting.first { $0.id == id } ?? open.first { $0.id == id }
        job?.fail(error)
    }

    func failAll(_ error: any Error) {
        let jobs = waiting + open
        waiting = []
        open = []
        keepaliveChannel = nil
        for job in jobs { job.fail(error) }
    }

    /// Advances every remote command and byte stream as far as possible. Returns true if there was progress.
    ///
    /// - Parameter wakeUp: schedules another call after the given delay.
    /// - Throws: a failure that ends the whole SSH session.
    func advance(_ session: any SSHChannelProvider, wakeUp: (TimeAmount) -> Void) throws(LibSSH2Error) -> Bool {
        var moved = try openNext(session, wakeUp: wakeUp)
        for job in open {
            if try pump(job) { moved = true }
        }
        let count = open.count
        open.removeAll { $0.isFinished && dispose($0) }
        if open.count != count { moved = true }
        if isEmpty, session.buffers.inbound.readableBytes > 0 { keepaliveChannel?.processSessionMessages() }
        return moved
    }

    private func openNext(_ session: any SSHChannelProvider, wakeUp: (TimeAmount) -> Void) throws(LibSSH2Error) -> Bool
    {
        while let dropped = waiting.first, dropped.isFinished, dropped.freeChannel() { waiting.removeFirst() }
        guard let first = waiting.first, !isOverLimit(first) else { return false }
        if first.stage.isWaiting, isPaused { return false }
        switch first.open(on: session) {
        case .wouldBlock: return false
        case .done:
            if !waiting.isEmpty { open.append(waiting.removeFirst()) }
            return true
        case .broken(let failure): throw failure
        case .refused(let failure):
            handleRefusal(first, failure, wakeUp: wakeUp)
            return true
        }
    }

    private func isOverLimit(_ job: any SSHChannelOperation) -> Bool {
        job.isCommand && open.count >= maxCommandChannels && open.count(where: \.isCommand) >= maxCommandChannels
    }

    /// Handles the server's refusal to open a channel for `job`.
    ///
    /// Usually too many channels are open, so the job waits for one to close. If none is open, the job retries a few
    /// times, because the server might still be cleaning up.
    private func handleRefusal(_ job: any SSHChannelOperation, _ failure: LibSSH2Error, wakeUp: (TimeAmount) -> Void) {
        let sessions = open.count(where: \.isCommand)
        guard sessions == 0 else {
            maxCommandChannels = sessions
            return
        }
        job.refusalCount += 1
        guard job.refusalCount < Self.maxRefusals else {
            return job.fail(SSHError.channelRefused(endpoint, reason: failure.message))
        }
        isPaused = true
        wakeUp(.milliseconds(10 << Int64(job.refusalCount)))
    }

    /// Ends the short pause that follows a refused channel, so that channels are opened again.
    func resume() { isPaused = false }

    private func pump(_ job: any SSHChannelOperation) throws(LibSSH2Error) -> Bool {
        do { return try job.transferData() } catch {
            if error.endsSession { throw error }
            job.fail(SSHError.connectionLost(endpoint, reason: error.message))
            return true
        }
    }

    private func dispose(_ job: any SSHChannelOperation) -> Bool {
        if keepaliveChannel == nil, let channel = job.takeClosedChannel() {
            keepaliveChannel = channel
            return true
        }
        return job.freeChannel()
    }
}
