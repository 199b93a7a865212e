// What carries a session's bytes: a TCP connection, or a channel of another session.
import NIOCore

/// Takes a session's bytes to the server. Lives on the session's event loop.
protocol SSHTransport: AnyObject {
    func send(_ bytes: ByteBuffer)
    /// Closes it; the engine hears of the end through `transportClosed`.
    func close()
}

/// Speaks with a server over a transport. Lives on one event loop.
protocol SSHTransportDelegate: AnyObject, SendableMetatype {
    var endpoint: SSHEndpoint { get }
    /// Owned by what feeds this user; gone once its bytes have nowhere to go.
    var transport: (any SSHTransport)? { get set }
    /// What it means that the transport ends before the server's banner.
    var noBannerError: () -> SSHError { get set }
    /// Whether the transport asks for a pause in writing.
    var isCongested: Bool { get set }

    /// Takes bytes from the server; ``drive()`` goes on with them.
    func append(_ bytes: ByteBuffer)
    func drive()
    /// Ends everything; what has arrived before is still looked at.
    func transportClosed(reason: String?)
    /// Says goodbye to the server and ends everything.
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
