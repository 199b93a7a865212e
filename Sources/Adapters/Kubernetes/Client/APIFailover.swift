import BackendAPI
import Support
import Synchronization

/// Holds the routes (direct or through SSH) to a cluster's API servers. Uses one route at a time, and switches to the
/// next after a failure.
actor APIFailover {
    nonisolated let count: Int
    private nonisolated let lastServer: Mutex<String>
    private let routes: [any APIServerRoute]
    private let userAgent: String
    private let time: any WallClock
    private var clients: [Int: APIServerClient] = [:]
    private var opening: [Int: Task<APIServerClient, any Error>] = [:]
    /// Routes with the same plugin share its credential, so that a change of the route needs no working plugin.
    private var credentials: [CredentialPlugin: PluginCredentialCache] = [:]
    private var currentIndex = 0
    /// True if the current route has failed: the next request tries the next route.
    private var hasCurrentFailed = false
    private var isClosed = false

    init(_ routes: [any APIServerRoute], userAgent: String, time: any WallClock) {
        self.routes = routes
        self.userAgent = userAgent
        self.time = time
        count = routes.count
        lastServer = Mutex(routes.first?.name ?? "")
    }

    nonisolated var server: String { lastServer.withLock { $0 } }

    /// Returns the client for the current route, or for the next route after a failure. Connects if needed.
    ///
    /// - Throws: `RequestFailure`. The next call then tries the next route.
    func currentClient() async throws -> APIServerClient {
        if hasCurrentFailed {
            hasCurrentFailed = false
            currentIndex = (currentIndex + 1) % count
            await closeIfBroken(currentIndex)
        }
        let index = currentIndex
        do {
            let client = try await openClient(index)
            lastServer.withLock { $0 = client.server }
            return client
        } catch let failure as RequestFailure {
            lastServer.withLock { $0 = routes[index].name }
            if index == currentIndex { hasCurrentFailed = true }
            throw failure
        }
    }

    /// Records that the server of this client did not answer.
    func markFailed(_ client: APIServerClient) {
        if clients[currentIndex] === client { hasCurrentFailed = true }
    }

    func close() async {
        isClosed = true
        for task in opening.values { await tryOrLog { try await task.value } }
        let open = clients.values
        clients = [:]
        for client in open { await client.close() }
        for route in routes { await route.close() }
        for cache in credentials.values { await cache.close() }
    }

    private func closeIfBroken(_ index: Int) async {
        guard let client = clients[index], await !client.connection.isOpen(), clients[index] === client else { return }
        clients[index] = nil
        await client.close()
    }

    /// Returns the client for the route at this index. Opens the route only once, even if many requests need it at the
    /// same time.
    private func openClient(_ index: Int) async throws -> APIServerClient {
        if let client = clients[index] { return client }
        if isClosed { throw CancellationError() }
        if let task = opening[index] { return try await task.value }
        let task = Task { try await open(routes[index]) }
        opening[index] = task
        defer { opening[index] = nil }
        let client = try await task.value
        clients[index] = client
        return client
    }

    private func credentialCache(of plugin: CredentialPlugin) -> PluginCredentialCache {
        let cache = credentials[plugin] ?? PluginCredentialCache(plugin, time: time)
        credentials[plugin] = cache
        return cache
    }

    private func open(_ route: any APIServerRoute) async throws -> APIServerClient {
        do {
            let connection = try await route.open()
            do {
                try KubeconfigTLS.checkExpiry(of: connection.config, at: time.now)
                let plugin = connection.config.plugin.map { credentialCache(of: $0) }
                return try APIServerClient(connection, plugin: plugin, userAgent: userAgent, time: time)
            } catch {
                await connection.close()
                throw error
            }
        } catch ClusterAPIError.unreachable(let line) {
            throw RequestFailure(error: .unreachable(line), isRetryable: true, isUnreachable: true, isUnsent: true)
        } catch let error as APIRouteLoginError {
            var failure = RequestFailure(
                error: .unreachable("\(error)"),
                isRetryable: true,
                isUnreachable: true,
                isUnsent: true
            )
            failure.lacksCredential = true
            throw failure
        } catch let error as ClusterAPIError {
            throw RequestFailure(error: error, isUnsent: true)
        }
    }
}
