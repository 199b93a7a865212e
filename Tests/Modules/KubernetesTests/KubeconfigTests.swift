import Foundation
import NIOHTTP1
import Support
import Testing

@testable import Kubernetes

struct KubeconfigTests {
    private let folder = ScratchFolder()

    private static func config(user: String = "token: t", cluster: String = "server: https://h:6443") -> String {
        """
        apiVersion: v1
        kind: Config
        current-context: c1
        contexts:
        - {name: c1, context: {cluster: k1, user: u1}}
        - {name: c2, context: {cluster: nosuch, user: u1}}
        - {name: c3, context: {cluster: k1, user: nosuch}}
        clusters:
        - {name: k1, cluster: {\(cluster)}}
        users:
        - {name: u1, user: {\(user)}}
        """
    }

    private func load(_ text: String) throws -> Kubeconfig { try Kubeconfig.load(path: folder.write("config", text)) }

    /// Returns the load error without the file name.
    private func loadError(_ text: String, context: String? = nil) throws -> Substring {
        let path = try folder.write("config", text)
        let error = try #require(throws: KubeconfigError.self) { try Kubeconfig.load(path: path, context: context) }
        #expect(error.description.hasPrefix(path + ": "))
        return error.description.trimmingPrefix(path + ": ")
    }

    @Test func `the current context leads to a server and a token`() throws {
        let config = try load(Self.config())
        #expect(config.context == "c1" && config.server == "https://h:6443" && config.token == "t")
        #expect(config.certificateAuthority == nil && !config.skipsVerification)
    }

    @Test func `impersonation and a password become the headers that kubectl sends`() throws {
        let user = "username: me, password: pw, as: ops, as-groups: [a, b], as-user-extra: {x/y: [z]}"
        let config = try load(Self.config(user: user))
        #expect(config.basicAuthorization == "Basic bWU6cHc=")
        #expect(
            config.impersonationHeaders.map { "\($0.name): \($0.value)" } == [
                "Impersonate-User: ops", "Impersonate-Group: a", "Impersonate-Group: b", "Impersonate-Extra-x%2Fy: z",
            ]
        )
    }

    @Test func `the id-token of an oidc provider is used without starting kubectl`() async throws {
        let config = try load(Self.config(user: "auth-provider: {name: oidc, config: {id-token: first}}"))
        let cache = PluginCredentialCache(try #require(config.plugin), time: MonotonicWallClock())
        #expect(try await cache.credential(mayWait: true).token == "first")
    }

    @Test func `merge keys are applied, and an empty last document is skipped`() throws {
        let text = "shared: &shared {token: merged}\n" + Self.config(user: "<<: *shared") + "\n---\n"
        #expect(try load(text).token == "merged")
    }

    @Test func `certificates and keys are read inline or from files next to the kubeconfig`() throws {
        let data = Data("CA".utf8).base64EncodedString()
        let cluster =
            "server: https://h, certificate-authority-data: \(data), tls-server-name: api, insecure-skip-tls-verify: true"
        let user = "client-certificate: me.crt, client-key: me.key, tokenFile: token"
        for (name, text) in ["me.crt": "CERT", "me.key": "KEY", "token": "t2\n"] { try folder.write(name, text) }
        let config = try load(Self.config(user: user, cluster: cluster))
        #expect([config.certificateAuthority?.pem, config.certificate?.pem, config.key?.pem] == ["CA", "CERT", "KEY"])
        #expect(config.serverName == "api" && config.skipsVerification)
        #expect(config.token == nil && config.tokenFile?.hasSuffix("/token") == true)
    }

    private static let exec = "exec: {command: x, apiVersion: v1}"
    private static let pair = "client-certificate-data: QQ==, client-key-data: QQ=="

    @Test(arguments: [
        ("token: t, tokenFile: file, \(exec)", ["file"]), ("token: '', tokenFile: file", ["file"]),
        ("token: t, \(exec)", ["t"]), ("\(pair), \(exec)", []), (exec, ["plugin"]),
    ])
    func `a token file has priority over a token, and both have priority over a plugin`(
        user: String,
        used: [String]
    ) throws {
        try folder.write("file", "f")
        let config = try load(Self.config(user: user))
        let found = [config.tokenFile.map { _ in "file" }, config.token, config.plugin.map { _ in "plugin" }]
        #expect(found.compactMap(\.self) == used)
    }

    @Test func `a plugin receives the exec extension of the cluster entry`() throws {
        let entry = """
            server: https://h, extensions: [{name: other, extension: 1}, {name: client.authentication.k8s.io/exec, \
            extension: {project: "007", on: true, ports: [1, 2.5]}}]
            """
        let user = "exec: {command: x, apiVersion: v1, provideClusterInfo: true}"
        let info = try #require(try load(Self.config(user: user, cluster: entry)).plugin?.clusterInfo)
        #expect(info.contains(#""config":{"on":true,"ports":[1,2.5],"project":"007"}"#), "\(info)")
    }

    @Test(arguments: ["token: t", exec, pair]) func `credentials are not sent without TLS`(user: String) throws {
        let config = try load(Self.config(user: user, cluster: "server: http://h:8080"))
        #expect(config.token == nil && config.plugin == nil && config.certificate == nil && config.key == nil)
        #expect(config.withholdsCredentials)
        let secure = try load(Self.config(user: user))
        #expect(!secure.withholdsCredentials)
        let other = try #require(secure.routes(to: ["http://h2"]).first as? DirectAPIServerRoute)
        #expect(other.config.withholdsCredentials && other.config.token == nil)
    }

    @Test func `a 401 over plain HTTP explains that credentials are not sent without TLS`() async throws {
        let call = try await StubAPIServer.connect(["GET /version": [.badToken]]) {
            $0 = try load(Self.config(cluster: "server: '\($0.server)'"))
        }
        #expect(call.failure.contains("credentials are not sent over plain HTTP"))
        #expect(call.api.requests.allSatisfy { !$0.headers.contains(name: "Authorization") })
    }

    @Test(arguments: [
        ("users:\n- name: u\n  user:\n\ttoken: s3cr3t", "line 4: "), ("token: \"s3cr3t\nkind: Config", "line "),
        ("client-key-data: s3cr3t: x", "line 1: "),
        (config(cluster: "server: 'ftp://kim:s3cr3t@h'"), "server “ftp://h” is not an"),
    ])
    func `no error repeats what may be a secret`(text: String, start: String) throws {
        let line = try loadError(text)
        #expect(line.hasPrefix(start) && !line.contains("s3cr3t") && !line.contains("\n"), "\(line)")
    }

    @Test(arguments: [
        ("https://kim:s3cr3t@h:1/x@y", "https://h:1/x@y"), ("https://h/x@y", "https://h/x@y"), ("h6443", "h6443"),
    ])
    func `a server's display name is its URL without user and password`(server: String, name: String) {
        #expect(
            DirectAPIServerRoute(config: Kubeconfig(context: "c", server: server, skipsVerification: false)).name
                == name
        )
    }

    @Test func `with several files the first definition wins, and a single file must exist`() throws {
        let text = "current-context: c2\nclusters:\n- {name: nosuch, cluster: {server: 'https://first'}}"
        let paths = [folder.url.path + "/missing", try folder.write("a", text), try folder.write("b", Self.config())]
        let config = try Kubeconfig.load(path: paths.joined(separator: ":"))
        #expect(config.server == "https://first" && config.token == "t")
        let error = #expect(throws: KubeconfigError.self) { try Kubeconfig.load(path: paths[0]) }
        let line = "kubeconfig \(paths[0]) not found; specify one with --kubeconfig or $KUBECONFIG"
        #expect(error?.description == line)
    }

    private static let choose = "current-context is not set; choose a context with --context"
    private static let compare = "; check that kubectl accepts this file as a kubeconfig"
    private static let unsupported = " is not supported; use a client certificate or a token"
    private static let invalidConfigs: [(String, String)] = [
        (config().replacing("context: c1", with: "context: ''"), choose + " (available: c1, c2, c3)"),
        ("kind: Config", choose + " (available: none)"), ("just words", "not a kubeconfig" + compare),
        (
            config(user: "exec: {command: aws, apiVersion: v1, interactiveMode: Always}"),
            "the plugin aws, which always prompts for a login (interactiveMode: Always)," + unsupported
        ),
        (config(user: "auth-provider: {name: gcp}"), "the auth-provider gcp" + unsupported),
        (config(user: "client-certificate-data: QQ=="), "user “u1” has no client-key" + compare),
        (config(user: "client-certificate-data: '*'"), "client-certificate-data is not valid base64" + compare),
        (config(cluster: "server: h6443"), "server “h6443” is not an http or https URL" + compare),
        (config(cluster: "nothing: x"), "server is missing" + compare),
        (
            config(cluster: "server: 'https://h', proxy-url: 'https://me:hidden@p'"),
            "a proxy-url with https is not supported; use a URL that begins with http:// or socks5://"
        ),
        (
            config(cluster: "server: 'https://h', proxy-url: 'socks5://me:hidden@p'"),
            "SOCKS5 proxy authentication is not supported; use a proxy without authentication, or an http:// proxy"
        ),
        (
            config(cluster: "server: 'https://h', certificate-authority: /no/ca"),
            "cannot read the referenced file /no/ca; check that it exists and is readable"
        ),
    ]

    @Test(arguments: invalidConfigs) func `each kubeconfig error is one line`(text: String, line: String) throws {
        #expect(try loadError(text) == line)
    }

    @Test func `the error for an unknown context, cluster or user lists the choices`() throws {
        #expect(try loadError(Self.config(), context: "c9") == "context “c9” not found (available: c1, c2, c3)")
        #expect(try loadError(Self.config(), context: "c2") == "cluster “nosuch” not found (available: k1)")
        #expect(try loadError(Self.config(), context: "c3") == "user “nosuch” not found (available: u1)")
    }

    @Test(arguments: [
        (config(user: exec), "a credential plugin"),
        (config(user: "client-certificate: a.crt, client-key: a.key"), "the file a.crt"),
        (config(cluster: "server: https://h, certificate-authority: ca.crt"), "the file ca.crt"),
        (config(cluster: "server: https://h, proxy-url: http://p:1"), "a proxy"),
    ])
    func `a remote kubeconfig must not refer to files, plugins or a proxy`(text: String, what: String) {
        let error = KubeconfigError.notSelfContained("admin.conf on cp-1", what: what)
        #expect(throws: error) { try Kubeconfig.read(text: text, from: "admin.conf on cp-1") }
    }

    @Test func `a self-contained remote kubeconfig is read like a local one`() throws {
        let config = try Kubeconfig.read(text: Self.config(), from: "admin.conf on cp-1")
        #expect(config.token == "t" && config.address == APIServerHostAndPort(host: "h", port: 6443))
        let error = KubeconfigError.invalid("x on cp-1", why: "not a kubeconfig")
        #expect(throws: error) { try Kubeconfig.read(text: "[]", from: "x on cp-1") }
    }
}
