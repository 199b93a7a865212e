import NIOCore

/// A job is a remote command or a byte stream that uses one SSH channel. The jobs of a session open their channels one
/// after another. Each job transfers data until it ends, and its channel is then freed.
protocol SSHChannelOperation: AnyObject {
    var id: UInt64 { get }
    /// True if sshd counts this job's channel against its `MaxSessions` limit (sshd_config(5)). That is the case for
    /// commands, but not for forwarded TCP ports.
    var isSession: Bool { get }
    var stage: SSHChannelState { get }
    /// True if the job's result is known. Its channel may still have to be closed.
    var isFinished: Bool { get }
    /// The timer that ends the job at its timeout.
    var deadline: Scheduled<Void>? { get set }
    /// How often the server refused to open a channel for this job.
    var refusalCount: Int { get set }

    func open(on session: any SSHChannelProvider) -> ChannelOpenResult
    /// Transfers the available data in both directions, and detects whether the command or stream has ended. Returns
    /// true if there was progress.
    func pump() throws(LibSSH2Error) -> Bool
    /// Frees the channel of a finished job. Returns true when the channel is completely freed.
    func dispose() -> Bool
    func fail(_ error: any Error)
    /// Hands over the job's closed SSH channel to the session, instead of freeing it. Nil if the channel is not fully
    /// closed, or is not safe to keep. The session keeps one closed channel, because libssh2 answers keepalive requests
    /// only while it reads from a channel.
    func takeClosedChannel() -> (any SSHSessionChannel)?
}

/// The state of a job's SSH channel.
enum SSHChannelState {
    case waiting
    case opening
    case requesting(any SSHSessionChannel)
    case streaming(any SSHSessionChannel)
    case closing(any SSHSessionChannel)
    case ended

    var isWaiting: Bool { if case .waiting = self { true } else { false } }
}

/// The result of an attempt to open a channel.
enum ChannelOpenResult {
    case done
    case wouldBlock
    /// The server refused to open the channel, usually because too many channels are open.
    case refused(LibSSH2Error)
    case broken(LibSSH2Error)
}

extension SSHChannelState {
    /// Frees the channel of a finished job. Returns true when it is completely freed.
    mutating func dispose() -> Bool {
        switch self {
        case .waiting, .ended: return true
        case .opening, .requesting, .streaming: return false
        case .closing(let channel):
            if case .wouldBlock = channel.free() { return false }
            self = .ended
            return true
        }
    }
}
