package import BackendAPI
package import ClusterModel
import HTTP
import Support
import Synchronization

extension ComposeCluster: ClusterBackend {
    package var orchestratorName: String { "Docker Compose" }
    package var clusterName: String { "compose" }
    /// How long a host might still appear Ready after its Docker engine has stopped. Short, because Evenkeel polls each
    /// engine twice a second.
    package var notReadyDelay: Duration { .seconds(2) }

    /// Returns the cluster's ID, which is the smallest ID among its Docker engines. Nil while any host does not answer,
    /// because that host might have the smallest ID.
    package func identity() async throws -> String? {
        let ids = await refreshAll().map { $0.info["ID"].text }
        return ids.contains("") ? nil : ids.min()
    }

    /// True if at least one host is reachable. Compose has no central API server whose readiness could be checked.
    package func isReady() async throws -> Bool { lastStates.contains(where: \.isReachable) }
    package func evictionDelays(on node: String) async throws -> [String] { [] }

    // MARK: Watching

    package func snapshot() async throws -> Cluster {
        // Ignore errors of this load balancer check. If the load balancer is unreachable, the error is reported later,
        // when a host is cordoned.
        let isKnown = await tryOrLog { try await isKnownToBalancer() } ?? true
        let remarks =
            isKnown
            ? []
            : [SnapshotWarning.remark(Self.unknownToBalancerMessage, fix: Self.unknownToBalancerFix, isWarning: true)]
        return ComposeSnapshotBuilder(hosts: await refreshAll(), remarks: remarks, hasBalancer: balancer != nil)
            .cluster()
    }

    /// False if the load balancer knows none of the hosts, and so would keep sending traffic to a drained host.
    private func isKnownToBalancer() async throws -> Bool {
        try await balancer?.knowsAny(of: clients.map(\.name)) ?? true
    }

    private static let unknownToBalancerMessage: LocalizableMessage =
        "no host matches a server name in the load balancer, so traffic would still be sent to hosts that are down"
    private static let unknownToBalancerFix: LocalizableMessage =
        "correct `balancer.servers` so that it matches the load balancer's server names (`$HOST` expands to the name "
        + "in `compose.hosts`), or set the `out` and `in` commands instead"

    /// Polls each host separately, so that a booting host does not delay the others.
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .emitting { emit in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for link in self.clients { group.addTask { await self.follow(link) } }
                let polling = ClusterPoller(every: .milliseconds(500), time: self.time)
                while true {
                    emit(try await polling.nextEvent { ComposeSnapshotBuilder(hosts: self.lastStates).cluster() })
                }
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

    // MARK: Draining and uncordoning

    /// Records which containers run on the host, so that they can be restored later. Then tells the load balancer to
    /// send no new traffic to the host.
    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let link = client(node) else { return .gone }
        return try await retryingWhileUnreachable { try await cordonHost(link, for: owner) }
    }

    private func cordonHost(_ link: ComposeHostClient, for owner: String) async throws -> CordonOutcome {
        let state = try await reachableState(of: link)
        try await requireLease(on: link)
        guard try await isKnownToBalancer() else {
            throw ClusterAPIError.unexpected(
                """
                cannot take \(link.name) out of service: \(Self.unknownToBalancerMessage); \
                \(Self.unknownToBalancerFix)
                """
            )
        }
        let running = state.containers.filter(\.isRunning)
        let labels = [
            ComposeHostMaintenanceState.ownerLabel: owner,
            ComposeHostMaintenanceState.containersLabel: running.map(\.id).sorted().joined(separator: ","),
            ComposeHostMaintenanceState.unhealthyLabel: running.filter { $0.health == .unhealthy }.map(\.id).sorted()
                .joined(separator: ","),
        ]
        let note = ComposeHostMaintenanceState(
            labels: try await link.createMarker(ComposeHostMaintenanceState.name, labels)
        )
        guard note.owner == owner else { return .cordonedByOther(owner: note.owner) }
        try await link.write(.DELETE, "/volumes/\(ComposeHostMaintenanceState.returningVolumeName)", allowing: [404])
        _ = timedOutHosts.withLock { $0.remove(link.name) }
        restartedContainers.withLock { $0.subtract(state.containers.map(\.id)) }
        try await drainInBalancer(link.name, for: owner)
        let wasOurs = state.maintenance?.owner == owner
        // Take the idle host fully out of the load balancer. Normally the first eviction does this, except in two
        // cases:
        // - The host is empty, so it gets no eviction.
        // - The cordon is repeated. `balancer.out` then runs again, and might let sticky sessions back in.
        if wasOurs || running.isEmpty { _ = try await balancer?.finishDraining(link.name) }
        await refresh(link)
        return wasOurs ? .alreadyOurs : .cordoned
    }

    /// Reads the host's current state, and throws if it is unreachable.
    private func reachableState(of link: ComposeHostClient) async throws -> ComposeHostState {
        let state = await refresh(link)
        if state.isReachable { return state }
        throw ClusterAPIError.unreachable("the Docker engine on \(link.name) is unreachable")
    }

    /// How long to retry while a Docker engine does not answer.
    private static let unreachableTimeout: Duration = .seconds(60)

    /// Retries while a host is unreachable, so that a short outage does not end the run. All host requests are
    /// idempotent.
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
                "\(reason); \(node) may already be out of the load balancer. Fix the failing command, then run "
                    + "`evenkeel resume` or retry the drain. To return the host to service instead, run `evenkeel "
                    + "uncordon \(node) --owner \(ShellQuoting.quoted(owner))`"
            )
        }
    }

    /// Evicts a container: waits until the load balancer has drained its host, and then stops the container. Containers
    /// that depend on this container are stopped first.
    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let host = lastStates.first(where: { $0.containers.contains { $0.id == uid } }),
            let link = client(host.name)
        else { return .gone }
        do { return try await stop(uid, on: link) } catch ClusterAPIError.unreachable(let reason) {
            // Report the eviction as denied, so that the run tries it again later.
            return .denied(message: reason)
        }
    }

    private func stop(_ id: String, on link: ComposeHostClient) async throws -> EvictionOutcome {
        let state = try await reachableState(of: link)
        guard let container = state.containers.first(where: { $0.id == id }), container.isRunning else { return .gone }
        guard state.maintenance?.isReturning == false else {
            return .denied(message: "\(state.name) is not under maintenance")
        }
        try await requireLease(on: link)
        if let balancer, try await !balancer.finishDraining(state.name) {
            return .denied(message: "the load balancer still has traffic or open connections to \(state.name)")
        }
        for next in state.stopOrder(with: container) { try await link.stop(next.id) }
        await refresh(link)
        return .admitted
    }

    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    /// Begins to restart the host's containers. The host rejoins the load balancer when all containers are healthy.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let link = client(node) else { return .nothingToDo }
        return try await retryingWhileUnreachable { try await uncordonHost(link, cordonedBy: owner) }
    }

    private func uncordonHost(_ link: ComposeHostClient, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let note = try await reachableState(of: link).maintenance else { return .nothingToDo }
        // Only the run or user that cordoned the host may start the uncordon. Any run or user may complete it.
        if !note.isReturning, note.owner != owner { return .cordonedByOther(owner: note.owner) }
        try await requireLease(on: link)
        _ = try await link.createMarker(ComposeHostMaintenanceState.returningVolumeName, [:])
        try await restoreContainers(await refresh(link), by: link)
        return .uncordoned
    }

    /// Restarts a host's containers in dependency order. When they are healthy again, enables the host in the load
    /// balancer.
    private func restoreContainers(_ state: ComposeHostState, by link: ComposeHostClient) async throws {
        guard state.isReachable, let note = state.maintenance, note.isReturning else { return }
        let missing = state.unrecoveredContainers()
        for container in missing.ready {
            try await link.write(.POST, "/containers/\(container.id)/start", isLong: true, allowing: [304])
            restartedContainers.withLock { _ = $0.insert(container.id) }
        }
        guard missing.all.isEmpty else { return }
        try await balancer?.enable(state.name)
        // Delete the marker volumes last. If Evenkeel is killed earlier, they tell the next run to restore the host.
        let names = note.stopped.sorted().map { ComposeHostMaintenanceState.stoppedVolumePrefix + $0 }
        for name in names + [ComposeHostMaintenanceState.name, ComposeHostMaintenanceState.returningVolumeName] {
            try await link.write(.DELETE, "/volumes/\(name)", allowing: [404])
        }
        await refresh(link)
    }

    /// How long to wait for an uncordoned host to be back in service. Longer than a healthy container needs to start.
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
            // Stop if the task was cancelled. A cancelled poll reaches no host, so its result would be wrong.
            try Task.checkCancellation()
            if returning.isEmpty { return }
            for state in returning {
                guard let link = client(state.name) else { continue }
                do { try await restoreContainers(state, by: link) } catch ClusterAPIError.unreachable {
                    // Ignore an unreachable host. The next pass of the loop tries again.
                    DebugLog.retry("return-host", reason: "the engine is unreachable", ["node": state.name])
                }
            }
            if time.now > end, let reason = returning.lazy.compactMap(Self.reasonNotBackInService).first {
                timedOutHosts.withLock { $0.formUnion(returning.map(\.name)) }
                throw ClusterAPIError.unexpected(reason)
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// The message also says what the user can do.
    private static func reasonNotBackInService(of host: ComposeHostState) -> String? {
        let advice = "then run `evenkeel uncordon \(host.name)`"
        if !host.isReachable {
            return """
                \(host.name) is not back in service because its Docker engine is unreachable; start the engine, \
                \(advice)
                """
        }
        let services = Set(host.unrecoveredContainers().all.map(\.service)).sorted().joined(separator: ", ")
        if services.isEmpty { return nil }
        return """
            \(host.name) is not back in service because \(services) did not become healthy; fix the unhealthy \
            containers, \(advice)
            """
    }
}
