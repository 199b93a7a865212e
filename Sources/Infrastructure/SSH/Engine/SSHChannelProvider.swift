import NIOCore

/// An SSH session that opens channels, implemented by libssh2 or by the `ssh` program. No call blocks. Use it on one
/// event loop only.
protocol SSHChannelProvider: AnyObject {
    /// Carries the bytes between the session and its transport.
    var buffers: SSHSessionBuffers { get }
    /// True if the server's SSH version banner has arrived, even if the session has not processed it yet.
    var hasBanner: Bool { get }
    /// True if the session has read the server's version banner.
    var hasReadBanner: Bool { get }

    /// Opens a channel for a command. The command might begin at once, or only with `execute`.
    func openChannel(for command: String) -> NonBlockingResult<any SSHSessionChannel>
    /// Asks the server to open a TCP connection to this address. Returns an SSH channel that carries the connection's
    /// data.
    func openConnection(host: String, port: Int) -> NonBlockingResult<any SSHSessionChannel>
    /// Sends a disconnect message to the server.
    func disconnect()
}

/// The output streams of a command.
enum CommandOutputStream: CInt {
    case output = 0
    case errors = 1
}

/// An open SSH channel. If the channel is not freed explicitly, its session frees it.
protocol SSHSessionChannel {
    /// True if too many written bytes are waiting to be sent.
    var isCongested: Bool { get }
    /// Whether the server has ended its output and all of it was read.
    var isAtEnd: Bool { get }
    /// How the command ended; known once the channel is closed.
    var exit: SSHExitStatus { get }

    func execute(_ command: String) -> NonBlockingResult<Void>

    /// Passes all received bytes of a stream to `body`.
    ///
    /// - Returns: the number of bytes.
    func drain(_ stream: CommandOutputStream, _ body: (UnsafeRawBufferPointer) -> Void) throws(LibSSH2Error) -> Int
    /// Reads from standard output. Nil if no data is available now, or at EOF.
    func read(upTo limit: Int) throws(LibSSH2Error) -> ByteBuffer?
    /// Writes as many bytes as the server's flow-control window allows. Nil if the write would block.
    func write(_ bytes: UnsafeRawBufferPointer) throws(LibSSH2Error) -> Int?
    func sendEndOfInput() -> NonBlockingResult<Void>

    /// Returns `.done` when the server has closed the channel.
    func waitUntilClosed() -> NonBlockingResult<Void>
    /// Closes this side of the channel, and waits for the server to close its side.
    func close() -> NonBlockingResult<Void>
    /// Closes this side of the channel, waits for the server to close its side, and frees the channel.
    func free() -> NonBlockingResult<Void>
    /// Reads from the channel, because libssh2 handles session messages such as keepalives only during a read. Call
    /// this only on a closed channel, or it would consume a command's output.
    func processSessionMessages()
}
