import Testing

@testable import EvenkeelCommands
@testable import Operations

struct MetricsServerTests {
    @Test func `a scrape gets the page as OpenMetrics`() async {
        let reply = await scrape("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n") { "a 1\n# EOF\n" }
        #expect(reply.hasPrefix("HTTP/1.1 200 OK\r\nContent-Type: application/openmetrics-text; version=1.0.0;"))
        #expect(reply.hasSuffix("Content-Length: 10\r\nConnection: close\r\n\r\na 1\n# EOF\n"))
    }

    @Test(arguments: [
        ("GET / HTTP/1.1\r\n\r\n", "404"), ("POST /metrics HTTP/1.1\r\n\r\n", "405"),
        ("GET /metrics HTTP/1.1\r\n", "400"), ("", "400"), ("\r\n\r\n", "400"),
    ]) func `other paths, other methods and malformed requests are rejected`(request: String, status: String) async {
        let reply = await scrape(request) { "a 1\n" }
        #expect(reply.hasPrefix("HTTP/1.1 \(status) "))
        #expect(!reply.contains("a 1"))
    }

    @Test func `a page that fails to render returns 500 with the reason`() async {
        let reply = await scrape("GET /metrics HTTP/1.1\r\n\r\n") { throw CommandError("disk full") }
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

    private func scrape(_ request: String, _ page: @Sendable () async throws -> String) async -> String {
        await reply(to: request) { await PrometheusMetricsEndpoint.respond(to: $0, page) }
    }
}
