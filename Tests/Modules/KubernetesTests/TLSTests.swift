import Foundation
import NIOCore
import NIOPosix
import TestServers
import Testing

@testable import Kubernetes

struct TLSTests {
    /// Connects through this TLS front with a client that trusts the test CA. Returns the error, or an empty string on
    /// success.
    private func failure(_ front: TLSProxy, _ change: StubAPIServer.Change = { _ in }) async throws -> String {
        try await StubAPIServer.serve(through: front) { _, port in
            try await StubAPIServer.connect { config in
                config.server = "https://127.0.0.1:\(port)"
                config.certificateAuthority = .init(pem: TestCertificates.authority, source: "ca.crt")
                try change(&config)
            }.failure
        }
    }

    private let mutualTLS = TLSProxy(
        certificate: TestCertificates.server,
        key: TestCertificates.serverKey,
        authority: TestCertificates.authority
    )
    private func distrust(_ config: inout Kubeconfig) {
        config.certificateAuthority?.pem = TestCertificates.otherAuthority
    }

    @Test func `a server is accepted only if the kubeconfig's CA signed its certificate`() async throws {
        #expect(try await failure(.good) == "")
        let reason =
            "the server certificate is not signed by the kubeconfig's CA: check certificate-authority in the kubeconfig"
        #expect(try await failure(.good, distrust) == "refused: SERVER: \(reason)")
    }

    @Test func `an expired certificate is reported, unless the kubeconfig skips verification`() async throws {
        let expired = TLSProxy(certificate: TestCertificates.expired, key: TestCertificates.expiredKey)
        let reason = "the server certificate expired at 2020-02-01T00:00:00.000Z: renew it on the control plane"
        #expect(try await failure(expired) == "refused: SERVER: \(reason)")
        #expect(try await failure(expired) { $0.skipsVerification = true } == "")
    }

    @Test func `a certificate for another name is rejected, unless tls-server-name has that name`() async throws {
        let fix = "in the kubeconfig, set `server` or `tls-server-name` to a name that the certificate lists"
        #expect(
            try await failure(.named) == "refused: SERVER: the server certificate is not valid for 127.0.0.1: \(fix)"
        )
        #expect(try await failure(.named) { $0.serverName = "api.internal" } == "")
    }

    @Test func `a rejected client certificate and an untrusted server give different errors`() async throws {
        let reason = "the client certificate was rejected; renew it, then copy the new kubeconfig to this host"
        #expect(try await failure(mutualTLS) == "refused: SERVER: \(reason)")
        #expect(
            try await failure(mutualTLS, distrust).hasPrefix("refused: SERVER: the server certificate is not signed by")
        )
    }

    @Test func `a plugin's client certificate is shown to the server`() async throws {
        func line(key: String) async throws -> String {
            let status =
                #"{"clientCertificateData":\#(quoted(TestCertificates.server)),"clientKeyData":\#(quoted(key))}"#
            let plugin = CredentialPlugin.shell(#"printf '{"status":%s}' "$STATUS""#, ["STATUS": status])
            return try await failure(mutualTLS) { $0.plugin = plugin }
        }
        #expect(try await line(key: TestCertificates.serverKey) == "")
        #expect(try await line(key: "").contains(/^refused: .*not valid PEM/))
    }

    @Test func `a server without TLS gives its own error`() async throws {
        let call = try await StubAPIServer.connect { $0.server = $0.server.replacing("http", with: "https") }
        #expect(call.failure.contains("the server does not speak TLS"))
    }

    @Test func `a server that closes the connection during the handshake counts as unreachable`() async throws {
        let server = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.close(promise: nil)
                return channel.eventLoop.makeSucceededVoidFuture()
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let call = try await StubAPIServer.connect { $0.server = "https://127.0.0.1:\(server.localAddress?.port ?? 0)" }
        #expect(call.failure.hasPrefix("unreachable"))
        try await server.close()
    }
}

extension TLSProxy {
    static var good: TLSProxy { TLSProxy(certificate: TestCertificates.server, key: TestCertificates.serverKey) }
    static var named: TLSProxy { TLSProxy(certificate: TestCertificates.named, key: TestCertificates.namedKey) }
}
