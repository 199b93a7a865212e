package import BackendAPI
import ClusterModel
import Support

/// Watches the cluster: lists everything once, then runs one watch for each kind.
extension KubernetesClient {
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .emitting { try await self.follow($0) }
    }

    private func follow(_ emit: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        var listing = try await listEverything()
        transport.serverWait?.stopWaiting()
        while true {
            emit(.snapshot(listing.cluster))
            let end = try await watched.duringWatch { try await watchAll(listing, emit) }
            listing = try await listAgain(after: end) { emit(.interrupted(reason: $0)) }
        }
    }

    /// Lists all objects again after a watch has ended, and retries until the server answers. Calls `interrupted` at
    /// most once.
    ///
    /// A 401 or 403 is retried for a while, because a restarted server might deny all requests for some seconds.
    private func listAgain(
        after end: WatchEndReason,
        interrupted: (String) -> Void
    ) async throws -> ClusterSnapshotWithResourceVersions {
        var isReported = false
        func reportInterruptionOnce(_ reason: String) {
            if !isReported { interrupted(reason) }
            isReported = true
        }
        if case .lost(let reason) = end { reportInterruptionOnce(reason) }
        var denials = 0
        while true {
            do {
                return try await listEverything()
            } catch ClusterAPIError.unreachable(let reason) {
                denials = 0
                reportInterruptionOnce(reason)
            } catch let error as ClusterAPIError {
                denials += 1
                if denials > 5 { throw error }
                reportInterruptionOnce("\(error)")
            }
            DebugLog.retry("watch", delay: .seconds(2), reason: "the list request failed")
            try await time.sleep(until: time.now + .seconds(2))
        }
    }

    /// The reason why a watch has ended and is not resumed.
    private enum WatchEndReason: Sendable {
        /// It is time to list all objects again. This periodic list corrects anything that a watch has missed.
        case relistDue
        case lost(reason: String)
    }

    /// The maximum time between two full lists.
    private static let relistInterval: Duration = .seconds(1800)

    /// Watches all kinds until one watch ends and cannot be resumed.
    private func watchAll(
        _ listing: ClusterSnapshotWithResourceVersions,
        _ emit: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        let eventMapper = listing.eventMapper
        let due = time.now + Self.relistInterval * (0.8 + retryPolicy.jitter() / 5)
        return try await withThrowingTaskGroup(of: WatchEndReason.self) { group in
            for (kind, version) in listing.resourceVersions {
                group.addTask { try await self.watch(kind, from: version, until: due, eventMapper, emit) }
            }
            let quotas = listing.cluster.quotas
            if !quotas.isEmpty { group.addTask { try await self.pollQuotas(since: quotas, until: due, emit) } }
            defer { group.cancelAll() }
            return try await group.next() ?? .lost(reason: "no active watch")
        }
    }

    /// Polls the ResourceQuotas every minute. The run must notice when a user raises a quota that blocks replacement
    /// pods.
    private func pollQuotas(
        since start: [PodResourceQuota],
        until due: Instant,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        var known = start
        while time.now < due {
            try await time.sleep(until: time.now + .seconds(60))
            // Ignore a failed list of the ResourceQuotas. If the API server is down, the watches of the other kinds
            // report that.
            guard let listed = await tryOrLog({ try await list(.quotas, noRetryPolicy) }), listed.resourceVersion != nil
            else {
                continue
            }
            let quotas = listed.collector.sortedQuotas
            if quotas != known { emit(.change(.quotas(quotas))) }
            known = quotas
        }
        return .relistDue
    }

    /// Watches one kind, and resumes the stream when it ends. Lists this kind again after 410 Gone, or after two failed
    /// attempts.
    private func watch(
        _ kind: WatchedResourceKind,
        from start: String,
        until due: Instant,
        _ eventMapper: WatchEventMapper,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        var version = start
        var failures = 0
        while time.now < due {
            let began = time.now
            if let gap = try await follow(kind, &version, &failures, eventMapper, emit) {
                if failures > 2 { return .lost(reason: gap) }
                do {
                    let listed = try await list(kind, noRetryPolicy)
                    guard let newest = listed.resourceVersion else { return .lost(reason: gap) }
                    eventMapper.serialized {
                        emit(.relisted(eventMapper.changes(relisting: kind.type, listed.collector)))
                    }
                    version = newest
                } catch let error as ClusterAPIError {
                    return .lost(reason: "\(error)")
                }
            }
            // A watch stream normally ends after about a minute. If a stream ends at once, pause before the next
            // request, to avoid a busy loop.
            let pause = Duration.seconds(0.5 + retryPolicy.jitter() / 2)
            if time.now.since(began) < pause { try await time.sleep(until: began + pause) }
        }
        return .relistDue
    }

    /// Reads one watch stream to its end.
    ///
    /// - Returns: the reason why changes might have been missed, or nil if none were missed.
    private func follow(
        _ kind: WatchedResourceKind,
        _ version: inout String,
        _ failures: inout Int,
        _ eventMapper: WatchEventMapper,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> String? {
        do {
            let status = try await stream(kind, &version, opened: { failures = 0 }, eventMapper, emit)
            guard let status else { return nil }
            if status.code == 410 {
                return "\(transport.serverName) ended the watch on \(kind.plural) (resource version too old)"
            }
            throw status.failure(request(kind, version), at: transport.serverName)
        } catch let failure as RequestFailure {
            failures += 1
            return failure.isRetryable && failures < 2 ? nil : "\(failure.error)"
        } catch let error as JSONError {
            failures += 1
            return "\(transport.serverName): the watch of \(kind.plural) returned \(error)"
        }
    }

    /// A policy without retries, so that a lost watch is reported quickly.
    private var noRetryPolicy: RetryPolicy {
        var policy = retryPolicy
        policy.timeLimit = .zero
        return policy
    }

    /// Opens one watch stream, emits its events, and keeps `version` up to date.
    ///
    /// - Returns: the server's error, or nil if the stream ended normally.
    private func stream(
        _ kind: WatchedResourceKind,
        _ version: inout String,
        opened: () -> Void,
        _ eventMapper: WatchEventMapper,
        _ emit: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> APIStatus? {
        var ended: APIStatus?
        var latest = version
        defer { version = latest }
        let errorResponse = try await transport.stream(request(kind, version), opened: opened) { line in
            try eventMapper.serialized {
                switch try WatchEvent(line, of: kind, eventMapper) {
                case .changes(let changes, let resourceVersion):
                    if !resourceVersion.isEmpty { latest = resourceVersion }
                    for change in changes { emit(.change(change)) }
                    return true
                case .ended(let status):
                    ended = status
                    return false
                }
            }
        }
        return errorResponse.map { APIStatus($0) } ?? ended
    }

    /// Builds a watch request with a server-side timeout of about a minute. If the watch stays open much longer, the
    /// connection is dead.
    private func request(_ kind: WatchedResourceKind, _ version: String) -> APITransport.Request {
        let seconds = Int64(50 + retryPolicy.jitter() * 20)
        let query = "watch=1&allowWatchBookmarks=true&timeoutSeconds=\(seconds)&resourceVersion=\(version)"
        return APITransport.Request(
            path: "\(kind.path)?\(query)",
            purpose: "watch \(kind.plural)",
            timeout: .seconds(seconds + 15)
        )
    }
}
