// What the jobs of a connection need of a session, whoever speaks the protocol: libssh2 or the program `ssh`.
import NIOCore

/// A session that opens channels, as steps that never block. It stays on one event loop.
protocol SSHChannelProvider: AnyObject {
    /// Carries the bytes between the session and its transport.
    var buffers: SSHSessionBuffers { get }
    /// Whether the server has introduced itself as an SSH server.
    var hasBanner: Bool { get }
    /// Whether the session has read that introduction.
    var hasReadBanner: Bool { get }

    /// Opens a channel for a command.
    func openChannel() -> NonBlockingResult<any SessionChannel>
    /// Opens a channel whose other end is a TCP connection from the server to this address.
    func openConnection(host: String, port: Int) -> NonBlockingResult<any SessionChannel>
    /// Tells the server that this side leaves.
    func disconnect()
}

/// The output streams of a command.
enum CommandOutputStream: CInt {
    case output = 0
    case errors = 1
}

/// An open channel. Its session frees what is left of it.
protocol SessionChannel {
    /// Whether written bytes pile up on this side.
    var isCongested: Bool { get }
    /// Whether the server has ended its output and all of it was read.
    var isAtEnd: Bool { get }
    /// How the command ended; known once the channel is closed.
    var exit: SSHExit { get }

    func execute(_ command: String) -> NonBlockingResult<Void>

    /// Hands over all that has arrived on a stream.
    ///
    /// - Returns: how many bytes that was.
    func drain(_ stream: CommandOutputStream, _ body: (UnsafeRawBufferPointer) -> Void) throws(LibSSH2Error) -> Int
    /// What has arrived on the output stream; nil means "later", or the end.
    func read(upTo limit: Int) throws(LibSSH2Error) -> ByteBuffer?
    /// Writes what the server's window takes now; nil means "later".
    func write(_ bytes: UnsafeRawBufferPointer) throws(LibSSH2Error) -> Int?
    func sendEndOfInput() -> NonBlockingResult<Void>

    /// Done once the server has closed the channel.
    func waitUntilClosed() -> NonBlockingResult<Void>
    /// Closes this side and waits for the other.
    func close() -> NonBlockingResult<Void>
    /// Closes this side, waits for the other, and frees the channel.
    func free() -> NonBlockingResult<Void>
    /// Reads whatever has arrived for the session; the channel itself is long closed.
    func processSessionMessages()
}
