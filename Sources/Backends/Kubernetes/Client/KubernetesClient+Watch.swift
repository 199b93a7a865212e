package import BackendAPI
import ClusterModel
import Support

/// Following the cluster: one list of everything, then a watch for each kind.
extension KubernetesClient {
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .following { try await self.follow($0) }
    }

    private func follow(_ tell: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        var listing = try await listEverything()
        transport.serverWait?.end()
        while true {
            tell(.snapshot(listing.cluster))
            let end = try await watchAll(listing, tell)
            listing = try await listAgain(after: end) { tell(.interrupted(reason: $0)) }
        }
    }

    /// Lists until the server answers, and tells once if it does not do so at the first try.
    ///
    /// A server that has just been restarted may refuse everybody for some seconds; a refusal that lasts ends it.
    private func listAgain(after end: WatchEndReason, interrupted: (String) -> Void) async throws -> ClusterListResult {
        var isTold = false
        func tell(_ reason: String) {
            if !isTold { interrupted(reason) }
            isTold = true
        }
        if case .lost(let reason) = end { tell(reason) }
        var refusals = 0
        while true {
            do {
                return try await listEverything()
            } catch ClusterAPIError.unreachable(let reason) {
                refusals = 0
                tell(reason)
            } catch let error as ClusterAPIError {
                refusals += 1
                if refusals > 5 { throw error }
                tell("\(error)")
            }
            DebugLog.retry("watch", delay: .seconds(2), reason: "the list request failed")
            try await time.sleep(until: time.now + .seconds(2))
        }
    }

    /// Why a watch ended for good.
    private enum WatchEndReason: Sendable {
        /// The picture is old enough to be listed anew, should a watch have missed something.
        case due
        case lost(reason: String)
    }

    /// How long a picture is built on by watches alone.
    private static let refresh: Duration = .seconds(1800)

    /// Watches every kind until one of the watches has ended for good.
    private func watchAll(
        _ listing: ClusterListResult,
        _ tell: @escaping @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        let tracer = listing.tracer
        let due = time.now + Self.refresh * (0.8 + persistence.jitter() / 5)
        return try await withThrowingTaskGroup(of: WatchEndReason.self) { group in
            for (kind, version) in listing.versions {
                group.addTask { try await self.watch(kind, from: version, until: due, tracer, tell) }
            }
            let quotas = listing.cluster.quotas
            if !quotas.isEmpty { group.addTask { try await self.lookAtQuotas(since: quotas, until: due, tell) } }
            defer { group.cancelAll() }
            return try await group.next() ?? .lost(reason: "nothing is watched")
        }
    }

    /// Looks every minute whether somebody has changed a quota, as for pods that a wave waits for.
    private func lookAtQuotas(
        since start: [PodQuota],
        until due: Instant,
        _ tell: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        var known = start
        while time.now < due {
            try await time.sleep(until: time.now + .seconds(60))
            // If the server does not answer, the watches tell that.
            guard let listed = await tryOrLog({ try await list(.quotas, impatience) }), listed.version != nil else {
                continue
            }
            let quotas = listed.collector.sortedQuotas
            if quotas != known { tell(.change(.quotas(quotas))) }
            known = quotas
        }
        return .due
    }

    /// Watches one kind. A stream that ends is resumed where it was; where the server does not remember so far back, or
    /// the watch cannot be had twice, this kind alone is listed anew.
    private func watch(
        _ kind: WatchedKind,
        from start: String,
        until due: Instant,
        _ tracer: WatchEventMapper,
        _ tell: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> WatchEndReason {
        var version = start
        var failures = 0
        while time.now < due {
            let began = time.now
            if let gap = try await follow(kind, &version, &failures, tracer, tell) {
                if failures > 2 { return .lost(reason: gap) }
                do {
                    let listed = try await list(kind, impatience)
                    guard let newest = listed.version else { return .lost(reason: gap) }
                    tracer.inTurn { tell(.relisted(tracer.changes(relisting: kind.type, listed.collector))) }
                    version = newest
                } catch let error as ClusterAPIError {
                    return .lost(reason: "\(error)")
                }
            }
            // Streams end every minute or so; one that ends at once must not be asked for without a pause.
            let pause = Duration.seconds(0.5 + persistence.jitter() / 2)
            if time.now.since(began) < pause { try await time.sleep(until: began + pause) }
        }
        return .due
    }

    /// One stream, to its end.
    ///
    /// - Returns: why changes may have been missed; nil where none were.
    private func follow(
        _ kind: WatchedKind,
        _ version: inout String,
        _ failures: inout Int,
        _ tracer: WatchEventMapper,
        _ tell: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> String? {
        do {
            let status = try await stream(kind, &version, opened: { failures = 0 }, tracer, tell)
            guard let status else { return nil }
            if status.code == 410 { return "\(transport.server): does not remember all changes of \(kind.plural)" }
            throw status.setback(request(kind, version), at: transport.server)
        } catch let setback as RequestFailure {
            failures += 1
            return setback.mayPass && failures < 2 ? nil : "\(setback.error)"
        } catch let error as JSONError {
            failures += 1
            return "\(transport.server): the watch of \(kind.plural) sent \(error)"
        }
    }

    /// One try, and no more: whoever looks must know soon that it sees nothing.
    private var impatience: RetryPolicy {
        var persistence = persistence
        persistence.limit = .zero
        return persistence
    }

    /// - Returns: what the server ended the watch with; nil where the stream just ended.
    private func stream(
        _ kind: WatchedKind,
        _ version: inout String,
        opened: () -> Void,
        _ tracer: WatchEventMapper,
        _ tell: @Sendable (ClusterWatchEvent) -> Void
    ) async throws -> APIStatus? {
        var ended: APIStatus?
        var latest = version
        defer { version = latest }
        let refusal = try await transport.stream(request(kind, version), opened: opened) { line in
            try tracer.inTurn {
                switch try WatchEvent(line, of: kind, tracer) {
                case .changes(let changes, let resourceVersion):
                    if !resourceVersion.isEmpty { latest = resourceVersion }
                    for change in changes { tell(.change(change)) }
                    return true
                case .ended(let status):
                    ended = status
                    return false
                }
            }
        }
        return refusal.map { APIStatus($0) } ?? ended
    }

    /// A watch of about a minute: a connection that died without a word is noticed soon after.
    private func request(_ kind: WatchedKind, _ version: String) -> APITransport.Request {
        let seconds = Int64(50 + persistence.jitter() * 20)
        let query = "watch=1&allowWatchBookmarks=true&timeoutSeconds=\(seconds)&resourceVersion=\(version)"
        return APITransport.Request(
            path: "\(kind.path)?\(query)",
            purpose: "watch \(kind.plural)",
            timeout: .seconds(seconds + 15)
        )
    }
}
