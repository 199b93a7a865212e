package import BackendAPI
package import ClusterModel
import HTTP
import Support
import Synchronization

extension ComposeCluster: ClusterBackend {
    package var system: String { "Docker Compose" }
    package var clusterName: String { "compose" }
    /// Evenkeel itself asks each engine twice a second.
    package var notReadyDelay: Duration { .seconds(2) }

    /// Nil while a host does not answer: without it, the others would pass for another cluster.
    package func identity() async throws -> String? {
        let ids = await refreshAll().map { $0.info["ID"].text }
        return ids.contains("") ? nil : ids.min()
    }

    /// There is no API besides the hosts' own.
    package func isReady() async throws -> Bool { lastStates.contains(where: \.isReachable) }
    package func evictionDelays(on node: String) async throws -> [String] { [] }

    // MARK: Following

    package func snapshot() async throws -> Cluster {
        // A balancer that cannot be asked now says so when a host leaves.
        let isKnown = await tryOrLog { try await isKnownToBalancer() } ?? true
        let remarks =
            isKnown
            ? []
            : [SnapshotWarning.remark(Self.unknownToBalancerMessage, fix: Self.unknownToBalancerFix, isWarning: true)]
        return ComposeSnapshotBuilder(hosts: await refreshAll(), remarks: remarks, hasBalancer: balancer != nil)
            .cluster()
    }

    /// False if the balancer would go on to send users to every host that leaves.
    private func isKnownToBalancer() async throws -> Bool {
        try await balancer?.knowsAny(of: clients.map(\.name)) ?? true
    }

    private static let unknownToBalancerMessage: LocalizableMessage =
        "the balancer has no server for any of the hosts, and would still send users to a host that is out"
    private static let unknownToBalancerFix: LocalizableMessage =
        "correct `balancer.servers`: `$HOST` is the host's name in `compose.hosts`; if the servers have other names, rename "
        + "them, or give the commands `out` and `in`"

    /// Each host is asked by itself, so that one that boots keeps nobody waiting.
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .following { emit in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for link in self.clients { group.addTask { await self.follow(link) } }
                let polling = ClusterPoller(every: .milliseconds(500), time: self.time)
                while true { emit(try await polling.next { ComposeSnapshotBuilder(hosts: self.lastStates).cluster() }) }
            }
        }
    }

    private func follow(_ link: ComposeHostClient) async {
        while !Task.isCancelled {
            let state = await refresh(link)
            if fence.holder != nil { await tryOrLog { try await restoreContainers(state, by: link) } }
            try? await time.sleep(until: time.now + .seconds(1))
        }
    }

    // MARK: Out and back

    /// Notes what runs there, and takes the host out of the balancer.
    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let link = client(node) else { return .gone }
        return try await retryingWhileUnreachable { try await cordonHost(link, for: owner) }
    }

    private func cordonHost(_ link: ComposeHostClient, for owner: String) async throws -> CordonOutcome {
        let state = try await reachableState(of: link)
        try await requireLease(on: link)
        guard try await isKnownToBalancer() else {
            throw ClusterAPIError.unexpected(
                "\(link.name) stays in service: \(Self.unknownToBalancerMessage): \(Self.unknownToBalancerFix)"
            )
        }
        let running = state.containers.filter(\.isRunning)
        let labels = [
            HostMaintenanceMarkers.ownerLabel: owner,
            HostMaintenanceMarkers.containersLabel: running.map(\.id).sorted().joined(separator: ","),
            HostMaintenanceMarkers.unhealthyLabel: running.filter { $0.health == .unhealthy }.map(\.id).sorted()
                .joined(separator: ","),
        ]
        let note = HostMaintenanceMarkers(labels: try await link.createMarker(HostMaintenanceMarkers.name, labels))
        guard note.owner == owner else { return .foreign(owner: note.owner) }
        try await link.write(.DELETE, "/volumes/\(HostMaintenanceMarkers.returnName)", allowing: [404])
        _ = timedOutHosts.withLock { $0.remove(link.name) }
        restartedContainers.withLock { $0.subtract(state.containers.map(\.id)) }
        try await drainInBalancer(link.name, for: owner)
        let wasOurs = state.maintenance?.owner == owner
        // Nobody may come to ask for a container here, and a second `out` can let users with a session in again.
        if wasOurs || running.isEmpty { _ = try await balancer?.finishDraining(link.name) }
        await refresh(link)
        return wasOurs ? .alreadyOurs : .cordoned
    }

    /// The host as it is now.
    private func reachableState(of link: ComposeHostClient) async throws -> ComposeHostState {
        let state = await refresh(link)
        if state.isReachable { return state }
        throw ClusterAPIError.unreachable("\(link.name): its Docker engine does not answer")
    }

    /// For an engine to answer again.
    private static let unreachableTimeout: Duration = .seconds(60)

    /// A way to a host that breaks for a moment must not end a run. All that is asked of a host can be asked again.
    private func retryingWhileUnreachable<Value>(_ body: () async throws -> Value) async throws -> Value {
        let end = time.now + Self.unreachableTimeout
        while true {
            do { return try await body() } catch ClusterAPIError.unreachable(let reason) {
                if time.now >= end { throw ClusterAPIError.unreachable(reason) }
                DebugLog.retry("docker", delay: .seconds(1), reason: "the engine is unreachable")
                try await time.sleep(until: time.now + .seconds(1))
            }
        }
    }

    private func drainInBalancer(_ node: String, for owner: String) async throws {
        do { try await balancer?.startDraining(node) } catch ClusterAPIError.unexpected(let reason) {
            throw ClusterAPIError.unexpected(
                "\(reason): \(node) may be out of the balancer: correct the command, then continue with `evenkeel resume`, or "
                    + "repeat the drain; to give the host back: `evenkeel uncordon \(node) --owner \(ShellQuoting.quoted(owner))`"
            )
        }
    }

    /// Stops the container once nobody is served by its host, and before it all that needs it.
    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let host = lastStates.first(where: { $0.containers.contains { $0.id == uid } }),
            let link = client(host.name)
        else { return .gone }
        do { return try await stop(uid, on: link) } catch ClusterAPIError.unreachable(let reason) {
            // It is asked for again.
            return .denied(message: reason)
        }
    }

    private func stop(_ id: String, on link: ComposeHostClient) async throws -> EvictionOutcome {
        let state = try await reachableState(of: link)
        guard let container = state.containers.first(where: { $0.id == id }), container.isRunning else { return .gone }
        guard state.maintenance?.isReturning == false else {
            return .denied(message: "\(state.name) is not in maintenance")
        }
        try await requireLease(on: link)
        if let balancer, try await !balancer.finishDraining(state.name) {
            return .denied(message: "the balancer still sends users to \(state.name), or serves some there")
        }
        for next in state.stopOrder(with: container) { try await link.stop(next.id) }
        await refresh(link)
        return .admitted
    }

    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    /// From now on the host's containers come back, and the balancer hears of it when all are healthy.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let link = client(node) else { return .nothingToDo }
        return try await retryingWhileUnreachable { try await uncordonHost(link, cordonedBy: owner) }
    }

    private func uncordonHost(_ link: ComposeHostClient, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let note = try await reachableState(of: link).maintenance else { return .nothingToDo }
        // One that is on its way back already may be helped by anybody.
        if !note.isReturning, note.owner != owner { return .foreign(owner: note.owner) }
        try await requireLease(on: link)
        _ = try await link.createMarker(HostMaintenanceMarkers.returnName, [:])
        try await restoreContainers(await refresh(link), by: link)
        return .uncordoned
    }

    /// Starts what can start by now; opens the host once all that ran before is healthy again.
    private func restoreContainers(_ state: ComposeHostState, by link: ComposeHostClient) async throws {
        guard state.isReachable, let note = state.maintenance, note.isReturning else { return }
        let missing = state.missing()
        for container in missing.ready {
            try await link.write(.POST, "/containers/\(container.id)/start", isLong: true, allowing: [304])
            restartedContainers.withLock { _ = $0.insert(container.id) }
        }
        guard missing.all.isEmpty else { return }
        try await balancer?.enable(state.name)
        // The note goes last: a run that dies before finds it, and does the same again.
        let names = note.stopped.sorted().map { HostMaintenanceMarkers.stoppedPrefix + $0 }
        for name in names + [HostMaintenanceMarkers.name, HostMaintenanceMarkers.returnName] {
            try await link.write(.DELETE, "/volumes/\(name)", allowing: [404])
        }
        await refresh(link)
    }

    /// Longer than a healthy container takes to start.
    private static let returnTimeout: Duration = .seconds(600)

    package func returningNodes() async throws -> [String] { await returningHosts().map(\.name) }

    private func returningHosts() async -> [ComposeHostState] {
        let abandoned = timedOutHosts.withLock { $0 }
        return await refreshAll().filter { $0.maintenance?.isReturning == true && !abandoned.contains($0.name) }
    }

    package func waitForReturningNodes() async throws {
        let end = time.now + Self.returnTimeout
        while true {
            let returning = await returningHosts()
            // A look that is broken off reaches no host.
            try Task.checkCancellation()
            if returning.isEmpty { return }
            for state in returning {
                guard let link = client(state.name) else { continue }
                do { try await restoreContainers(state, by: link) } catch ClusterAPIError.unreachable {
                    // It is looked at again.
                    DebugLog.retry("return-host", reason: "the engine is unreachable", ["node": state.name])
                }
            }
            if time.now > end, let reason = returning.lazy.compactMap(Self.returnProblem).first {
                timedOutHosts.withLock { $0.formUnion(returning.map(\.name)) }
                throw ClusterAPIError.unexpected(reason)
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// Why a host is not back yet, and what to do.
    private static func returnProblem(of host: ComposeHostState) -> String? {
        let advice = "then run `evenkeel uncordon \(host.name)`"
        if !host.isReachable {
            return "\(host.name) serves nobody yet, as its Docker engine does not answer: bring it up, \(advice)"
        }
        let services = Set(host.missing().all.map(\.service)).sorted().joined(separator: ", ")
        if services.isEmpty { return nil }
        return "\(host.name) serves nobody yet, as \(services) did not get healthy: mend that, \(advice)"
    }
}
