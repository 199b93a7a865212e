import Foundation
import NIOCore
import Support

/// A board and the address that it is served at.
struct DashboardServer: Sendable {
    let routes: DashboardRequestHandler
    private let listener: ReadOnlyHTTPServer.Listener
    /// What to open in a browser.
    let link: String

    /// People remember it, and `ssh -L` wants to know it.
    static let defaultPort = 7420

    /// - Parameter address: where to listen; nil for the usual port of this machine, or a free one if that is taken.
    static func open(_ reader: DashboardJournalReader, at address: String?) async throws -> DashboardServer {
        let server = try server(at: address)
        let site = DashboardRequestHandler(
            secret: secret(),
            time: MonotonicWallClock(),
            currentState: { try await reader.state() },
            status: { try await reader.status() },
            report: { try await reader.report() }
        )
        let listener = try await listen(server, isFixed: address != nil)
        let port = listener.channel.localAddress?.port ?? server.port
        // Nobody can open the address that stands for all of this machine.
        let name = ["0.0.0.0", "::"].contains(server.host) ? ProcessInfo.processInfo.hostName : server.host
        let host = name.contains(":") ? "[\(name)]" : name
        return DashboardServer(routes: site, listener: listener, link: "http://\(host):\(port)\(site.path)")
    }

    private static func server(at address: String?) throws -> ReadOnlyHTTPServer {
        let address = address ?? "\(defaultPort)"
        guard let server = ReadOnlyHTTPServer(address: address) else {
            throw CommandError("--listen \(address): is no address: write it as 0.0.0.0:7420", code: .usage)
        }
        return server
    }

    private static func listen(_ server: ReadOnlyHTTPServer, isFixed: Bool) async throws -> ReadOnlyHTTPServer.Listener
    {
        do { return try await server.listen() } catch {
            if !isFixed, let other = ReadOnlyHTTPServer(address: "0") { return try await other.listen() }
            throw CommandError("--listen \(server.host):\(server.port): cannot listen there: \(error)")
        }
    }

    /// Nobody guesses 128 random bits.
    private static func secret() -> String {
        var generator = SystemRandomNumberGenerator()
        return (0..<4).map { _ in
            let part = String(UInt32.random(in: 0...(.max), using: &generator), radix: 16)
            return String(repeating: "0", count: 8 - part.count) + part
        }.joined()
    }

    /// Serves until it is cancelled.
    func run() async throws { try await ReadOnlyHTTPServer.serve(listener) { await routes.respond(to: $0) } }
}
