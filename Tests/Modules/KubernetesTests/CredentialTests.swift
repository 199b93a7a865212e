import ClusterModel
import Foundation
import NIOHTTP1
import Testing

@testable import Kubernetes

/// Tests token files, exec plugins and service accounts.
struct CredentialTests {
    private static let get = "GET /api/v1/nodes/n1"
    private static let node = StubResponse.json(object("n1"))
    private let folder = ScratchFolder()

    @Test func `a token file is read for each request, and again at once after a 401`() async throws {
        let path = try folder.write("token", "one\n")
        let change: StubAPIServer.Change = { ($0.token, $0.tokenFile) = (nil, path) }
        let call = try await StubAPIServer.call([Self.get: [.badToken, Self.node]], change: change) { client in
            try folder.write("token", "two")
            return try await client.readNode("n1")
        }
        #expect(try call.value?.name == "n1" && call.waits.isEmpty)
        let tokens = call.api.requests.map { $0.headers.first(name: "Authorization") }
        #expect(tokens == ["Bearer one", "Bearer one", "Bearer two", "Bearer two"])
    }

    /// Reads a node `reads` times, and returns the tokens that the server received.
    private func tokens(_ plugin: CredentialPlugin, _ reads: Int, first: [StubResponse] = []) async throws -> [String] {
        let change: StubAPIServer.Change = { ($0.token, $0.plugin) = (nil, plugin) }
        let call = try await StubAPIServer.call([Self.get: first + [Self.node]], change: change) { client in
            for _ in 0..<reads { _ = try await client.readNode("n1") }
        }
        #expect(call.failure == "")
        return call.api.requests(Self.get).flatMap { $0.headers["Authorization"] }
    }

    @Test func `a plugin runs once per token, and again when the token expires or is rejected`() async throws {
        let log = try folder.write("log", "")
        func plugin(until year: Int?) throws -> CredentialPlugin {
            try folder.write("log", "")
            let end = year.map { #","expirationTimestamp":"\#($0)-01-01T00:00:00Z""# } ?? ""
            let answer = #"printf '{"kind":"ExecCredential","status":{"token":"t-%s"\#(end)}}' "$NAME""#
            return .shell("echo >> \(log); " + answer, ["NAME": "x"])
        }
        func runs() throws -> Int { try String(contentsOfFile: log, encoding: .utf8).count }
        let three = Array(repeating: "Bearer t-x", count: 3)
        #expect(try await tokens(plugin(until: 2099), 3) == three)
        #expect(try runs() == 1)
        _ = try await tokens(plugin(until: 2001), 2)
        #expect(try runs() > 2)
        #expect(try await tokens(plugin(until: nil), 2, first: [.badToken]) == three)
        #expect(try runs() == 2)
    }

    @Test(arguments: [
        ("echo one >&2; echo two >&2; exit 3", "code 3: two;"), ("echo nonsense", "ExecCredential"),
        ("printf '{\"status\":{}}'", "no token"), ("sleep 60", "did not respond within 1 s"),
        (#"printf '{"status":{"clientCertificateData":"x","clientKeyData":"y"}}'"#, "is not valid PEM"),
        ("echo 'Open https://login.example/ in your browser' >&2; sleep 60", "requires a login; log in first"),
        ("echo 'Enter the code ABC at https://microsoft.com/devicelogin' >&2; sleep 60", "requires a login"),
    ])
    func `the error for a plugin that returns no token names the plugin and the cause`(
        script: String,
        clue: String
    ) async throws {
        var plugin = CredentialPlugin.shell(script)
        plugin.timeout = .seconds(script == "sleep 60" ? 1 : 30)
        let line = try await StubAPIServer.connect { $0.plugin = plugin }.failure
        #expect(line.hasPrefix("refused") && line.contains("/bin/sh") && line.contains(clue) && !line.contains("\n"))
    }

    @Test(arguments: [
        (String?.none, "install it, or add its directory to PATH"),
        ("Install it with\n  cloud install cloud-auth-plugin\n", "Install it with cloud install cloud-auth-plugin"),
    ])
    func `the error for a missing plugin includes the kubeconfig's install hint`(
        hint: String?,
        fix: String
    ) async throws {
        var plugin = CredentialPlugin.shell("")
        (plugin.command, plugin.installHint) = ("cloud-auth-plugin", hint)
        let call = try await StubAPIServer.connect { $0.plugin = plugin }
        #expect(call.failure == "refused: config: the credential plugin cloud-auth-plugin is not installed; " + fix)
    }

    @Test func `a plugin receives the cluster information if it asks for it`() async throws {
        let script = #"printf '{"status":{"token":"%s"}}' "$(printf %s "$KUBERNETES_EXEC_INFO" | base64 -w0)""#
        var plugin = CredentialPlugin.shell(script)
        plugin.clusterInfo = Kubeconfig(context: "c", server: "https://h", skipsVerification: false).clusterInfo
        let token = try #require(try await tokens(plugin, 1).first?.dropFirst("Bearer ".count))
        let info = try #require(Data(base64Encoded: String(token)).map { String(decoding: $0, as: UTF8.self) })
        #expect(info.contains(#""cluster":{"server":"https://h""#), "\(info)")
    }

    @Test func `in a pod the service account is enough`() throws {
        try folder.write("ca.crt", "CA")
        let (pod, place) = (["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "443"], folder.url.path)
        let config = try #require(try Kubeconfig.inCluster(environment: pod, folder: place))
        #expect(config.server == "https://[fd00::1]:443")
        #expect(config.certificateAuthority?.pem == "CA" && config.tokenFile == place + "/token")
        #expect(try Kubeconfig.inCluster(environment: [:], folder: place) == nil)
        #expect(throws: KubeconfigError.self) { try Kubeconfig.inCluster(environment: pod, folder: place + "/none") }
    }
}
