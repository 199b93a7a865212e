import BackendAPI
import ClusterModel
import Support

/// Keeps a plugin's credential until it expires or the server rejects it, and renews it in time.
///
/// A plugin that has worked once is set up correctly. So a later failure counts as temporary, like an API server that
/// cannot be reached. For example, the pod of the identity provider might be moving to another node.
actor PluginCredentialCache {
    private let plugin: CredentialPlugin
    private let time: any WallClock
    private var cached: PluginCredential?
    private var hasWorked = false
    private var renewal: Task<PluginCredential, any Error>?
    /// When the plugin's last run ended, and its failure if it had one.
    private var lastRun: (end: Instant, failure: RequestFailure?)?

    /// How long before the end of a credential its renewal begins.
    private static let renewalMargin: Duration = .seconds(60)
    /// The time between two runs of the plugin, so that not every request reaches an identity provider that is down.
    private static let pause: Duration = .seconds(5)

    init(_ plugin: CredentialPlugin, time: any WallClock) {
        self.plugin = plugin
        self.time = time
        cached = plugin.firstToken.map { PluginCredential(["token": $0]) }
    }

    /// Returns a credential. While the cached one is valid, no caller waits for the plugin or sees its failure.
    ///
    /// - Parameter mayWait: false for a request that measures the API server. A slow plugin would look like a slow
    ///   server.
    /// - Throws: `RequestFailure`.
    func credential(mayWait: Bool) async throws -> PluginCredential {
        let now = time.now
        let isPausing = lastRun.map { now < $0.end + Self.pause } ?? false
        // A caller that cannot wait also tries an expired credential, because this machine's clock might be ahead.
        if let cached, cached.isValid(at: now) || !mayWait {
            if !cached.isValid(at: now + Self.renewalMargin), !isPausing { renew() }
            return cached
        }
        if isPausing, let failure = lastRun?.failure { throw failure }
        let renewal = renew()
        if mayWait { return try await renewal.value }
        throw lastRun?.failure ?? Self.temporary(plugin.failure("has not responded yet", "try again in a moment"))
    }

    /// Drops a credential that the server has rejected.
    func invalidate(_ credential: PluginCredential) {
        if cached?.token == credential.token, cached?.certificate == credential.certificate { cached = nil }
    }

    /// Ends a plugin that still runs, so that it does not outlive Evenkeel.
    func close() async {
        renewal?.cancel()
        _ = await renewal?.result
    }

    /// Starts the plugin, unless it is running. Concurrent callers share one process.
    @discardableResult
    private func renew() -> Task<PluginCredential, any Error> {
        let task = renewal ?? Task { try await runPlugin() }
        renewal = task
        return task
    }

    private func runPlugin() async throws -> PluginCredential {
        defer { renewal = nil }
        do {
            let credential = try await Self.fetch(plugin)
            (cached, hasWorked, lastRun) = (credential, true, (time.now, nil))
            return credential
        } catch let failure as RequestFailure where hasWorked {
            DebugLog.retry("credential-plugin", delay: Self.pause, error: failure.error)
            lastRun = (time.now, Self.temporary(failure))
            throw Self.temporary(failure)
        }
    }

    private static func temporary(_ failure: RequestFailure) -> RequestFailure {
        RequestFailure(error: .unreachable("\(failure.error)"), isRetryable: true, lacksCredential: true)
    }

    private static func fetch(_ plugin: CredentialPlugin) async throws -> PluginCredential {
        var credential = try await plugin.run()
        do { try credential.loadIdentity(from: plugin.command) } catch {
            DebugLog.dropped(error)
            throw plugin.failure(
                "returned a client certificate or key that is not valid PEM",
                "run the plugin manually to check its output"
            )
        }
        return credential
    }
}
