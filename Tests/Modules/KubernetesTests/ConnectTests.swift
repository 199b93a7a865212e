import BackendAPI
import ClusterModel
import TestClocks
import Testing

@testable import Kubernetes

struct ConnectTests {
    @Test func `a refused connection is reported at once, with host and port`() async throws {
        let call = try await StubAPIServer.connect { $0.server = "http://\(try closedPortAddress())" }
        let line = "connection refused; check that the API server is up and that its address is correct"
        #expect(call.failure == "unreachable: SERVER: \(line)")
    }

    @Test func `a non-Kubernetes server, a missing policy API and a bad token give different errors`() async throws {
        let page = StubResponse(headers: [("Content-Type", "text/html")], body: "<html>")
        #expect(
            try await StubAPIServer.connect(["GET /version": [page]]).failure.hasSuffix(
                "check that this is a Kubernetes API server"
            )
        )
        let bare = try await StubAPIServer.connect(["GET /apis/policy": [.json(#"{"versions":[]}"#)]])
        #expect(bare.failure.contains("does not serve the policy API"))
        let closed = try await StubAPIServer.connect(["GET /version": [.badToken]])
        #expect(closed.failure.contains("the kubeconfig's credentials were rejected (401 Unauthorized)"))
    }

    @Test func `an invalid or expired certificate or key is reported before anything is sent`() async throws {
        var config = Kubeconfig(context: "c", server: "https://\(try closedPortAddress())", skipsVerification: false)
        func line(_ time: AutoAdvancingClock) async -> String {
            await #expect(throws: ClusterAPIError.self) { try await config.withClient(time: time) { _ in } }?
                .description
                ?? ""
        }
        let past = AutoAdvancingClock(at: Instant(milliseconds: 0))
        config.certificateAuthority = .init(pem: "nonsense", source: "/etc/ca.crt")
        #expect(await line(past).hasPrefix("/etc/ca.crt contains no PEM certificate"))
        config.certificateAuthority = nil
        config.certificate = .init(pem: TestCertificates.expired, source: "/etc/me.crt")
        config.key = .init(pem: "nonsense", source: "/etc/me.key")
        #expect(await line(past).hasPrefix("/etc/me.key contains no PEM private key"))
        #expect(await line(AutoAdvancingClock()).hasPrefix("/etc/me.crt: the client certificate expired at "))
    }

    @Test func `a request goes through the proxy of the kubeconfig`() async throws {
        // An HTTP proxy receives the full URL. The stub acts as both proxy and server.
        let call = try await StubAPIServer.connect { ($0.server, $0.proxy) = ("http://api.invalid:6443", $0.server) }
        #expect(call.api.requests.contains { $0.path.contains("api.invalid:6443") })
    }

    @Test(arguments: ["http", "socks5"])
    func `an unreachable proxy is not reported as an unreachable server`(kind: String) async throws {
        let proxy = "\(kind)://\(try closedPortAddress())"
        let call = try await StubAPIServer.connect { ($0.server, $0.proxy) = ("https://api.invalid:6443", proxy) }
        #expect(call.failure.contains("the proxy 127.0.0.1 is unreachable"), "\(call.failure)")
    }

    @Test func `a request goes through a SOCKS5 proxy`() async throws {
        try await StubAPIServer.serve { api in
            try await SOCKSProxy.serve(to: api.port) { port in
                var config = api.kubeconfig
                (config.server, config.proxy) = ("http://api.invalid:6443", "socks5://127.0.0.1:\(port)")
                try await config.withClient { _ in }
            }
            #expect(api.requests.contains { $0.path == "/version" })
        }
    }
}
