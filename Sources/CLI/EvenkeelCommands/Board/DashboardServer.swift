import Foundation
import NIOCore
import Operations
import Support

/// The HTTP server of the dashboard, bound to its address.
struct DashboardServer: Sendable {
    let routes: DashboardRequestHandler
    private let listener: ReadOnlyHTTPServer.Listener
    /// The URL to open in a browser.
    let link: String
    let port: Int

    /// The default port is fixed, so that users can remember it and forward it with `ssh -L`.
    static let defaultPort = 7420

    /// Opens the dashboard's listening socket. Without `address`, uses the default port on localhost, or any free port
    /// if that one is taken.
    static func open(
        _ reader: DashboardJournalReader,
        at address: String?,
        secret: String = newSecret()
    ) async throws -> DashboardServer {
        let server = try server(at: address)
        let handler = DashboardRequestHandler(
            secret: secret,
            time: MonotonicWallClock(),
            currentState: { try await reader.state() },
            statusJSON: { try await reader.status() },
            reportHTML: { try await reader.report() }
        )
        let listener = try await listen(server, isFixed: address != nil)
        let port = listener.channel.localAddress?.port ?? server.port
        // A browser cannot open a wildcard address, so the link uses the host name.
        let name = ["0.0.0.0", "::"].contains(server.host) ? ProcessInfo.processInfo.hostName : server.host
        let host = name.contains(":") ? "[\(name)]" : name
        return DashboardServer(
            routes: handler,
            listener: listener,
            link: "http://\(host):\(port)\(handler.path)",
            port: port
        )
    }

    private static func server(at address: String?) throws -> ReadOnlyHTTPServer {
        let address = address ?? "\(defaultPort)"
        guard let server = ReadOnlyHTTPServer(address: address) else {
            throw CommandError(
                "invalid --listen address \u{201C}\(address)\u{201D}: use HOST:PORT, for example 0.0.0.0:7420",
                code: .usage
            )
        }
        return server
    }

    private static func listen(_ server: ReadOnlyHTTPServer, isFixed: Bool) async throws -> ReadOnlyHTTPServer.Listener
    {
        do { return try await server.listen() } catch {
            if !isFixed, let other = ReadOnlyHTTPServer(address: "0") { return try await other.listen() }
            throw CommandError("cannot listen on \(server.host):\(server.port) (set by --listen): \(error)")
        }
    }

    /// Returns 128 random bits in hexadecimal, which cannot be guessed.
    static func newSecret() -> String {
        var generator = SystemRandomNumberGenerator()
        return (0..<4).map { _ in
            let part = String(UInt32.random(in: 0...(.max), using: &generator), radix: 16)
            return String(repeating: "0", count: 8 - part.count) + part
        }.joined()
    }

    /// Serves requests until the task is cancelled.
    func run() async throws { try await ReadOnlyHTTPServer.serve(listener) { await routes.respond(to: $0) } }
}
