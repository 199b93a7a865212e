import Testing

@testable import EvenkeelCommands
@testable import Operations

struct MetricsServerTests {
    @Test func `a scrape gets the page as OpenMetrics`() async {
        let reply = await scrape("/metrics") { "a 1\n# EOF\n" }
        #expect(reply.hasPrefix("HTTP/1.1 200 OK\r\nContent-Type: application/openmetrics-text; version=1.0.0;"))
        #expect(reply.hasSuffix("Content-Length: 10\r\nConnection: close\r\n\r\na 1\n# EOF\n"))
    }

    @Test func `another path is not found`() async {
        let reply = await scrape("/") { "a 1\n" }
        #expect(reply.hasPrefix("HTTP/1.1 404 "))
        #expect(!reply.contains("a 1"))
    }

    @Test func `a page that fails to render returns 500 with the reason`() async {
        let reply = await scrape("/metrics") { throw CommandError("disk full") }
        #expect(reply.hasPrefix("HTTP/1.1 500 "))
        #expect(reply.hasSuffix("disk full\n"))
    }

    @Test(arguments: [
        ("127.0.0.1:9464", "127.0.0.1", 9464), ("[::1]:80", "::1", 80), ("localhost:1", "localhost", 1),
        ("9464", "127.0.0.1", 9464),
    ])
    func `an address has a host and a port`(text: String, host: String, port: Int) throws {
        let server = try PrometheusMetricsEndpoint(address: text)
        #expect(server.server.host == host && server.server.port == port)
    }

    @Test(arguments: ["", "94640", ":9464", "host", "host:0", "host:70000", "host:http"])
    func `an invalid address is a usage error`(text: String) {
        #expect { _ = try PrometheusMetricsEndpoint(address: text) } throws: { ($0 as? CommandError)?.code == .usage }
    }

    private func scrape(_ path: String, _ page: @Sendable () async throws -> String) async -> String {
        await reply(to: path) { await PrometheusMetricsEndpoint.respond(to: $0, page) }
    }
}
