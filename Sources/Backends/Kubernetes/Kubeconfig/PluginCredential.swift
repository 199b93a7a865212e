import ClusterModel
import HTTP
import Support

/// What a credential plugin gives: a token, a client certificate with its key, or both.
struct PluginCredential: Sendable {
    private(set) var token: String?
    /// PEM, as is the key.
    private(set) var certificate: String?
    private var key: String?
    private var expires: Instant?
    /// Certificate and key together; nil without them.
    private(set) var identity: HTTPOptions.ClientCertificate?

    /// - Parameter fields: the `status` of an ExecCredential.
    init(_ fields: [String: String]) {
        func text(_ name: String) -> String? { fields[name].flatMap { $0.isEmpty ? nil : $0 } }
        token = text("token")
        certificate = text("clientCertificateData")
        key = text("clientKeyData")
        expires = text("expirationTimestamp").flatMap { Instant(text: $0) }
    }

    /// A minute before its end it is not worth a request any more.
    func isFresh(at now: Instant) -> Bool { expires.map { now + .seconds(60) < $0 } ?? true }

    /// - Throws: `ControlError` where the certificate or its key cannot be read.
    mutating func loadIdentity(from source: String) throws {
        guard let certificate else { return }
        let own = Kubeconfig.PEMData(pem: certificate, source: source)
        identity = try KubeconfigTLS.identity(own, Kubeconfig.PEMData(pem: key ?? "", source: source))
        let end = try KubeconfigTLS.expiry(of: own)
        expires = expires ?? end
    }
}

/// Keeps what a plugin gave until it ends or is refused.
actor PluginCredentialCache {
    private let plugin: CredentialPlugin
    private let time: any WallClock
    private var cached: PluginCredential?
    private var pendingFetch: Task<PluginCredential, any Error>?

    init(_ plugin: CredentialPlugin, time: any WallClock) {
        self.plugin = plugin
        self.time = time
    }

    /// The program runs once however many requests wait for it.
    func credential() async throws -> PluginCredential {
        if let cached, cached.isFresh(at: time.now) { return cached }
        let task = pendingFetch ?? Task { [plugin] in try await Self.fetch(plugin) }
        pendingFetch = task
        defer { pendingFetch = nil }
        let credential = try await task.value
        cached = credential
        return credential
    }

    private static func fetch(_ plugin: CredentialPlugin) async throws -> PluginCredential {
        var credential = try await plugin.run()
        do { try credential.loadIdentity(from: plugin.command) } catch {
            DebugLog.dropped(error)
            throw plugin.failure("gave a client certificate or key that is no PEM", "run it by hand to see why")
        }
        return credential
    }

    /// The server does not take it any more.
    func invalidate(_ credential: PluginCredential) {
        if cached?.token == credential.token, cached?.certificate == credential.certificate { cached = nil }
    }
}
