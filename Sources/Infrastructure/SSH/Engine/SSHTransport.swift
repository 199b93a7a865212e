import NIOCore

/// Carries an SSH session's bytes to the server, over TCP or through a channel of another session. Use it only on the
/// session's event loop.
protocol SSHTransport: AnyObject {
    func send(_ bytes: ByteBuffer)
    /// Closes the transport. Its `SSHTransportDelegate` is notified through `transportClosed`.
    func close()
}

/// Exchanges bytes with a server over an `SSHTransport`. Use it on one event loop only.
protocol SSHTransportDelegate: AnyObject, SendableMetatype {
    var endpoint: SSHEndpoint { get }
    /// The connection to the server. Not retained, because the code that delivers the received bytes owns it.
    var transport: (any SSHTransport)? { get set }
    /// Returns the error to report if the connection closes before the server has sent its SSH version banner.
    var noBannerError: () -> SSHError { get set }
    /// True while the transport cannot take more data, so that writing should pause.
    var isCongested: Bool { get set }

    /// Buffers bytes from the server. ``drive()`` processes them.
    func append(_ bytes: ByteBuffer)
    func drive()
    /// Called when the connection has closed. Processes the bytes that were already received, then ends all unfinished
    /// commands and streams.
    func transportClosed(reason: String?)
    /// Sends a disconnect message to the server, and ends all unfinished commands and streams.
    func disconnect()
}

/// A socket or a pipe as the transport of a session.
final class TCPTransport: ChannelInboundHandler, SSHTransport {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let client: any SSHTransportDelegate
    private var context: ChannelHandlerContext?
    private var failure: (any Error)?

    init(_ client: any SSHTransportDelegate) {
        self.client = client
        client.transport = self
    }

    func send(_ bytes: ByteBuffer) { context?.writeAndFlush(wrapOutboundOut(bytes), promise: nil) }

    func close() { context?.close(promise: nil) }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
        client.transportClosed(reason: reason)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) { client.append(unwrapInboundIn(data)) }

    func channelReadComplete(context: ChannelHandlerContext) { client.drive() }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        client.isCongested = !context.channel.isWritable
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        failure = error
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { client.transportClosed(reason: reason) }

    private var reason: String? {
        guard let failure else { return nil }
        return (failure as? IOError).map { POSIXCalls.message(ofErrno: $0.errnoCode) } ?? "\(failure)"
    }
}
