import DequeModule
import NIOCore

/// Schedules the jobs of one SSH session. A job is a remote command or a byte stream, and needs its own SSH channel.
/// The channels are opened one at a time, up to the server's limit on open channels. Jobs with an open channel take
/// turns transferring data.
///
/// While the method `advance` runs, a job's callbacks may start and end other jobs.
final class SSHChannelScheduler {
    private let endpoint: SSHEndpoint
    /// How many SSH channels for commands may be open at once. The initial value is sshd's default for `MaxSessions`.
    /// If the server refuses a channel below this limit, the limit is lowered.
    private var sessionLimit = 10
    private var waiting: Deque<any SSHChannelOperation> = []
    private var open: [any SSHChannelOperation] = []
    /// A closed SSH channel, kept only so that libssh2 has a channel to read from. libssh2 answers the server's
    /// keepalive requests only during such a read. Without this channel, an idle connection would not answer them.
    private var keptChannel: (any SSHSessionChannel)?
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

    /// True if an SSH channel for a command was requested, but is not open yet. A server normally opens such a
    /// "session" channel immediately. In contrast, a channel for TCP forwarding may take long to open.
    var isOpeningSession: Bool { isOpening && waiting.first?.isSession == true }

    func add(_ job: any SSHChannelOperation) { waiting.append(job) }

    func fail(_ id: UInt64, _ error: any Error) {
        let job = waiting.first { $0.id == id } ?? open.first { $0.id == id }
        job?.fail(error)
    }

    func failAll(_ error: any Error) {
        let jobs = waiting + open
        waiting = []
        open = []
        keptChannel = nil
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
        if isEmpty, session.buffers.inbound.readableBytes > 0 { keptChannel?.processSessionMessages() }
        return moved
    }

    private func openNext(_ session: any SSHChannelProvider, wakeUp: (TimeAmount) -> Void) throws(LibSSH2Error) -> Bool
    {
        while let dropped = waiting.first, dropped.isFinished, dropped.dispose() { waiting.removeFirst() }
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
        job.isSession && open.count >= sessionLimit && open.count(where: \.isSession) >= sessionLimit
    }

    /// Handles the server's refusal to open an SSH channel for `job`, a command or stream. Usually too many channels
    /// are open, so the job waits until another job ends. If no channel is open, the server may still be cleaning up
    /// the previous channel. In that case the job retries a few times.
    private func handleRefusal(_ job: any SSHChannelOperation, _ failure: LibSSH2Error, wakeUp: (TimeAmount) -> Void) {
        let sessions = open.count(where: \.isSession)
        guard sessions == 0 else {
            sessionLimit = sessions
            return
        }
        job.refusalCount += 1
        guard job.refusalCount < Self.maxRefusals else {
            return job.fail(SSHError.channelRefused(endpoint, reason: failure.message))
        }
        isPaused = true
        wakeUp(.milliseconds(10 << Int64(job.refusalCount)))
    }

    /// After the server has refused a channel, the scheduler pauses briefly. This method ends the pause, so that
    /// channels are opened again.
    func resume() { isPaused = false }

    private func pump(_ job: any SSHChannelOperation) throws(LibSSH2Error) -> Bool {
        do { return try job.pump() } catch {
            if error.endsSession { throw error }
            job.fail(SSHError.connectionLost(endpoint, reason: error.message))
            return true
        }
    }

    private func dispose(_ job: any SSHChannelOperation) -> Bool {
        if keptChannel == nil, let channel = job.takeClosedChannel() {
            keptChannel = channel
            return true
        }
        return job.dispose()
    }
}
