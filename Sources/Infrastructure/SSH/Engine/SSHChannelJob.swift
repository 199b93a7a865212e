// What runs in a channel of a session.
import NIOCore

/// A command or a stream: opened when its turn comes, pumped until it ends, then disposed of.
protocol SSHChannelJob: AnyObject {
    var id: UInt64 { get }
    /// Whether sshd counts its channel against `MaxSessions` (sshd_config(5)).
    var isSession: Bool { get }
    var stage: SSHChannelState { get }
    /// Its outcome is known; what is open of the channel is still to be closed.
    var isFinished: Bool { get }
    /// Ends the job when its time is up.
    var deadline: Scheduled<Void>? { get set }
    /// How often the server refused a channel for it.
    var refusalCount: Int { get set }

    func open(on session: any SSHChannelProvider) -> ChannelOpenResult
    /// Moves bytes both ways and notices the end; returns whether anything moved.
    func pump() throws(LibSSH2Error) -> Bool
    /// Frees the channel of a settled job; true when nothing of it is left.
    func dispose() -> Bool
    func fail(_ error: any Error)
    /// Its channel, if both ends have closed it and it may be kept in place of being freed.
    func takeClosedChannel() -> (any SessionChannel)?
}

/// How far a job has come.
enum SSHChannelState {
    case waiting
    case opening
    case requesting(any SessionChannel)
    case streaming(any SessionChannel)
    case closing(any SessionChannel)
    case ended

    var isWaiting: Bool { if case .waiting = self { true } else { false } }
}

/// What came of an attempt to open a channel.
enum ChannelOpenResult {
    case done
    case wouldBlock
    /// The server has no channel free.
    case refused(LibSSH2Error)
    case broken(LibSSH2Error)
}

extension SSHChannelState {
    /// Frees the channel of a job that is settled.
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
