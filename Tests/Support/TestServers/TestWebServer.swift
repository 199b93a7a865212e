package import Foundation
import NIOCore
package import NIOHTTP1
import NIOPosix
import Synchronization

/// An HTTP server on the loopback interface or a Unix socket. The test defines its responses.
package final class TestWebServer: Sendable {
    package struct ReceivedRequest: Sendable {
        /// The number of earlier requests.
        package let number: Int
        package let method: String
        /// The path, including the query.
        package let path: String
        package let headers: HTTPHeaders
        package let data: Data
        /// The number of the request's connection, in the order of connecting, starting at 1.
        package let connection: Int

        package var body: String { String(decoding: data, as: UTF8.self) }
    }

    package enum ResponseStep: Sendable {
        case head(Int, HTTPHeaders = [:])
        case bytes([UInt8])
        case end
        /// Closes the connection, even if the response is incomplete.
        case hangUp
    }

    /// Returns the response for a request. Without `end`, the response never finishes.
    package typealias ResponseScript = @Sendable (ReceivedRequest) -> [ResponseStep]

    private let script: Mutex<ResponseScript>
    private let log = Mutex<[ReceivedRequest]>([])
    private let channels = Mutex<[any Channel]>([])
    private let listener = Mutex<(any Channel)?>(nil)

    private init(_ script: @escaping ResponseScript) { self.script = Mutex(script) }

    package var requests: [ReceivedRequest] { log.withLock(\.self) }
    package var port: Int { listener.withLock { $0?.localAddress?.port } ?? 0 }
    package var url: String { "http://127.0.0.1:\(port)" }

    /// Sends this response to all later requests.
    package func answer(_ text: String = "", status: Int = 200, _ headers: HTTPHeaders = [:]) {
        script.withLock { $0 = { _ in .text(text, status: status, headers) } }
    }

    /// Leaves all later requests unanswered.
    package func stopResponding() { script.withLock { $0 = { _ in [] } } }

    /// Closes all connections, as a restarting server does.
    package func hangUp() async {
        for channel in channels.withLock(\.self) { try? await channel.close() }
    }

    /// Runs the server while `body` runs.
    ///
    /// - Parameter socket: The path of a Unix socket to listen on. Nil for a loopback port.
    package static func serve<Value>(
        on socket: String? = nil,
        _ script: @escaping ResponseScript = { _ in .text("all well") },
        _ body: (TestWebServer) async throws -> Value
    ) async throws -> Value {
        let web = TestWebServer(script)
        let bootstrap = ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).childChannelInitializer {
            channel in
            channel.eventLoop.makeCompletedFuture {
                let number = web.channels.withLock { channels in
                    channels.append(channel)
                    return channels.count
                }
                try channel.pipeline.syncOperations.configureHTTPServerPipeline()
                try channel.pipeline.syncOperations.addHandler(ResponseHandler(web, number))
            }
        }
        let listener =
            if let socket { try await bootstrap.bind(unixDomainSocketPath: socket).get() } else {
                try await bootstrap.bind(host: "127.0.0.1", port: 0).get()
            }
        web.listener.withLock { $0 = listener }
        let outcome: Result<Value, any Error>
        do { outcome = .success(try await body(web)) } catch { outcome = .failure(error) }
        try? await listener.close()
        await web.hangUp()
        return try outcome.get()
    }

    private func steps(for head: HTTPRequestHead, _ body: ByteBuffer, _ connection: Int) -> [ResponseStep] {
        let request = log.withLock { log in
            let request = ReceivedRequest(
                number: log.count,
                method: head.method.rawValue,
                path: head.uri,
                headers: head.headers,
                data: Data(body.readableBytesView),
                connection: connection
            )
            log.append(request)
            return request
        }
        return script.withLock(\.self)(request)
    }

    private final class ResponseHandler: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart
        typealias OutboundOut = HTTPServerResponsePart

        private let web: TestWebServer
        private let connection: Int
        private var head: HTTPRequestHead?
        private var body = ByteBuffer()

        init(_ web: TestWebServer, _ connection: Int) { (self.web, self.connection) = (web, connection) }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .head(let head):
                self.head = head
                body.clear()
            case .body(var bytes): body.writeBuffer(&bytes)
            case .end:
                guard let head else { return }
                for step in web.steps(for: head, body, connection) { take(step, context) }
                context.flush()
            }
        }

        private func take(_ step: ResponseStep, _ context: ChannelHandlerContext) {
            switch step {
            case .head(let status, let headers):
                let status = HTTPResponseStatus(statusCode: status)
                let head = HTTPResponseHead(version: .http1_1, status: status, headers: headers)
                context.write(wrapOutboundOut(.head(head)), promise: nil)
            case .bytes(let bytes):
                context.write(wrapOutboundOut(.body(.byteBuffer(ByteBuffer(bytes: bytes)))), promise: nil)
            case .end:
                context.write(wrapOutboundOut(.end(nil)), promise: nil)
                if head?.isKeepAlive == false { take(.hangUp, context) }
            case .hangUp:
                context.flush()
                context.close(promise: nil)
            }
        }
    }
}

extension [TestWebServer.ResponseStep] {
    /// The steps of a complete response.
    package static func text(_ text: String, status: Int = 200, _ headers: HTTPHeaders = [:]) -> Self {
        [.head(status, headers), .bytes([UInt8](text.utf8)), .end]
    }
}
