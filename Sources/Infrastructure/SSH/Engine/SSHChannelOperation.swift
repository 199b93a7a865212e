import NIOCore

/// A command or a stream that runs in an SSH channel. Jobs open their channels one after another. Each job transfers
/// data until it ends, and its channel is then freed.
protocol SSHChannelOperation: AnyObject {
    var id: UInt64 { get }
    /// Whether sshd counts its channel against `MaxSessions` (sshd_config(5)).
    var isSession: Bool { get }
    var stage: SSHChannelState { get }
    /// True if the job's result is known. Its channel may still have to be closed.
    var isFinished: Bool { get }
    /// The timer that ends the job at its timeout.
    var deadline: Scheduled<Void>? { get set }
    /// How often the server refused to open a channel for this job.
    var refusalCount: Int { get set }

    func open(on session: any SSHChannelProvider) -> ChannelOpenResult
    /// Transfers data in both directions and detects the end. Returns true if there was progress.
    func pump() throws(LibSSH2Error) -> Bool
    /// Frees the channel of a finished job. Returns true when the channel is completely freed.
    func dispose() -> Bool
    func fail(_ error: any Error)
    /// Hands over the job's channel if both ends have closed it, and if the channel is safe to keep. The session keeps
    /// one closed channel, through which libssh2 answers keepalive requests.
    func takeClosedChannel() -> (any SessionChannel)?
}

/// The state of a job's SSH channel.
enum SSHChannelState {
    case waiting
    case opening
    case requesting(any SessionChannel)
    case streaming(any SessionChannel)
    case closing(any SessionChannel)
    case ended

    var isWaiting: Bool { if case .waiting = self { true } else { false } }
}

/// The result of an attempt to open a channel.
enum ChannelOpenResult {
    case done
    case wouldBlock
    /// The server has no channel free.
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
