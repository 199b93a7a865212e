import NIOCore

/// A remote command or a byte stream that uses one SSH channel. Also called a job.
protocol SSHChannelOperation: AnyObject {
    var id: UInt64 { get }
    /// True for a remote command, false for a forwarded TCP port. Only commands count toward sshd's `MaxSessions`
    /// (sshd_config(5)).
    var isCommand: Bool { get }
    var stage: SSHChannelState { get }
    /// True if the result of the command or stream is known. Its SSH channel might still be open.
    var isFinished: Bool { get }
    /// The timer that ends the command or stream at its timeout.
    var timeoutTask: Scheduled<Void>? { get set }
    /// How often the server has refused to open an SSH channel for this command or stream.
    var refusalCount: Int { get set }

    func open(on session: any SSHChannelProvider) -> ChannelOpenResult
    /// Transfers the available data in both directions, and detects whether the command or stream has ended. Returns
    /// true if there was progress.
    func transferData() throws(LibSSH2Error) -> Bool
    /// Frees the SSH channel of a finished command or stream. Returns true when the channel is completely freed.
    func freeChannel() -> Bool
    func fail(_ error: any Error)
    /// Gives the closed channel to the session to keep. Nil if the channel is not fully closed, or not safe to keep.
    ///
    /// libssh2 answers keepalive requests only while it reads from a channel. So the session keeps one channel for
    /// reading.
    func takeClosedChannel() -> (any SSHSessionChannel)?
}

/// The state of the SSH channel of a remote command or byte stream.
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
    /// Frees the SSH channel of a finished command or stream. Returns true when the channel is completely freed.
    mutating func freeChannel() -> Bool {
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
