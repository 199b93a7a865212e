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
        let ids = await look().map { $0.info["ID"].text }
        return ids.contains("") ? nil : ids.min()
    }

    /// There is no API besides the hosts' own.
    package func isReady() async throws -> Bool { present.contains(where: \.isReachable) }
    package func delays(on node: String) async throws -> [String] { [] }

    // MARK: Following

    package func snapshot() async throws -> Cluster {
        // A balancer that cannot be asked now says so when a host leaves.
        let isKnown = await tryOrLog { try await isKnownToBalancer() } ?? true
        let remarks = isKnown ? [] : [SnapshotWarning.remark(Self.strangeness, fix: Self.introduction, isWarning: true)]
        return ComposeSnapshotBuilder(hosts: await look(), remarks: remarks, hasBalancer: balancer != nil).cluster()
    }

    /// False if the balancer would go on to send users to every host that leaves.
    private func isKnownToBalancer() async throws -> Bool {
        try await balancer?.knowsAny(of: links.map(\.name)) ?? true
    }

    private static let strangeness: LocalizableMessage =
        "the balancer has no server for any of the hosts, and would still send users to a host that is out"
    private static let introduction: LocalizableMessage =
        "correct `balancer.servers`: `$HOST` is the host's name in `compose.hosts`; if the servers have other names, rename "
        + "them, or give the commands `out` and `in`"

    /// Each host is asked by itself, so that one that boots keeps nobody waiting.
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .following { tell in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for link in self.links { group.addTask { await self.follow(link) } }
                let polling = ClusterPoller(every: .milliseconds(500), time: self.time)
                while true { tell(try await polling.next { ComposeSnapshotBuilder(hosts: self.present).cluster() }) }
            }
        }
    }

    private func follow(_ link: ComposeHostClient) async {
        while !Task.isCancelled {
            let state = await look(at: link)
            if fence.holder != nil { await tryOrLog { try await bringHome(state, by: link) } }
            try? await time.sleep(until: time.now + .seconds(1))
        }
    }

    // MARK: Out and back

    /// Notes what runs there, and takes the host out of the balancer.
    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let link = link(node) else { return .gone }
        return try await persist { try await close(link, for: owner) }
    }

    private func close(_ link: ComposeHostClient, for owner: String) async throws -> CordonOutcome {
        let state = try await sight(of: link)
        try await requireLease(on: link)
        guard try await isKnownToBalancer() else {
            throw ClusterAPIError.unexpected("\(link.name) stays in service: \(Self.strangeness): \(Self.introduction)")
        }
        let running = state.containers.filter(\.isRunning)
        let labels = [
            HostMaintenanceMarkers.ownerLabel: owner,
            HostMaintenanceMarkers.containersLabel: running.map(\.id).sorted().joined(separator: ","),
            HostMaintenanceMarkers.unhealthyLabel: running.filter { $0.health == .unhealthy }.map(\.id).sorted()
                .joined(separator: ","),
        ]
        let note = HostMaintenanceMarkers(labels: try await link.note(HostMaintenanceMarkers.name, labels))
        guard note.owner == owner else { return .foreign(owner: note.owner) }
        try await link.write(.DELETE, "/volumes/\(HostMaintenanceMarkers.returnName)", allowing: [404])
        _ = late.withLock { $0.remove(link.name) }
        restarted.withLock { $0.subtract(state.containers.map(\.id)) }
        try await takeOut(link.name, for: owner)
        let wasOurs = state.note?.owner == owner
        // Nobody may come to ask for a container here, and a second `out` can let users with a session in again.
        if wasOurs || running.isEmpty { _ = try await balancer?.letGo(of: link.name) }
        await look(at: link)
        return wasOurs ? .alreadyOurs : .cordoned
    }

    /// The host as it is now.
    private func sight(of link: ComposeHostClient) async throws -> ComposeHostState {
        let state = await look(at: link)
        if state.isReachable { return state }
        throw ClusterAPIError.unreachable("\(link.name): its Docker engine does not answer")
    }

    /// For an engine to answer again.
    private static let longestSilence: Duration = .seconds(60)

    /// A way to a host that breaks for a moment must not end a run. All that is asked of a host can be asked again.
    private func persist<Value>(_ body: () async throws -> Value) async throws -> Value {
        let end = time.now + Self.longestSilence
        while true {
            do { return try await body() } catch ClusterAPIError.unreachable(let reason) {
                if time.now >= end { throw ClusterAPIError.unreachable(reason) }
                DebugLog.retry("docker", delay: .seconds(1), reason: "the engine is unreachable")
                try await time.sleep(until: time.now + .seconds(1))
            }
        }
    }

    private func takeOut(_ node: String, for owner: String) async throws {
        do { try await balancer?.takeOut(node) } catch ClusterAPIError.unexpected(let reason) {
            throw ClusterAPIError.unexpected(
                "\(reason): \(node) may be out of the balancer: correct the command, then continue with `evenkeel resume`, or "
                    + "repeat the drain; to give the host back: `evenkeel uncordon \(node) --owner \(ShellQuoting.quoted(owner))`"
            )
        }
    }

    /// Stops the container once nobody is served by its host, and before it all that needs it.
    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let home = present.first(where: { $0.containers.contains { $0.id == uid } }), let link = link(home.name)
        else { return .gone }
        do { return try await stop(uid, on: link) } catch ClusterAPIError.unreachable(let reason) {
            // It is asked for again.
            return .denied(message: reason)
        }
    }

    private func stop(_ id: String, on link: ComposeHostClient) async throws -> EvictionOutcome {
        let state = try await sight(of: link)
        guard let container = state.containers.first(where: { $0.id == id }), container.isRunning else { return .gone }
        guard state.note?.isReturning == false else { return .denied(message: "\(state.name) is not in maintenance") }
        try await requireLease(on: link)
        if let balancer, try await !balancer.letGo(of: state.name) {
            return .denied(message: "the balancer still sends users to \(state.name), or serves some there")
        }
        for next in state.leaving(with: container) { try await link.stop(next.id) }
        await look(at: link)
        return .admitted
    }

    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    /// From now on the host's containers come back, and the balancer hears of it when all are healthy.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let link = link(node) else { return .nothingToDo }
        return try await persist { try await open(link, cordonedBy: owner) }
    }

    private func open(_ link: ComposeHostClient, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let note = try await sight(of: link).note else { return .nothingToDo }
        // One that is on its way back already may be helped by anybody.
        if !note.isReturning, note.owner != owner { return .foreign(owner: note.owner) }
        try await requireLease(on: link)
        _ = try await link.note(HostMaintenanceMarkers.returnName, [:])
        try await bringHome(await look(at: link), by: link)
        return .uncordoned
    }

    /// Starts what can start by now; opens the host once all that ran before is healthy again.
    private func bringHome(_ state: ComposeHostState, by link: ComposeHostClient) async throws {
        guard state.isReachable, let note = state.note, note.isReturning else { return }
        let missing = state.missing()
        for container in missing.ready {
            try await link.write(.POST, "/containers/\(container.id)/start", isLong: true, allowing: [304])
            restarted.withLock { _ = $0.insert(container.id) }
        }
        guard missing.all.isEmpty else { return }
        try await balancer?.takeBack(state.name)
        // The note goes last: a run that dies before finds it, and does the same again.
        let names = note.stopped.sorted().map { HostMaintenanceMarkers.stoppedPrefix + $0 }
        for name in names + [HostMaintenanceMarkers.name, HostMaintenanceMarkers.returnName] {
            try await link.write(.DELETE, "/volumes/\(name)", allowing: [404])
        }
        await look(at: link)
    }

    /// Longer than a healthy container takes to start.
    private static let patience: Duration = .seconds(600)

    package func returning() async throws -> [String] { await hostsOnTheirWay().map(\.name) }

    private func hostsOnTheirWay() async -> [ComposeHostState] {
        let abandoned = late.withLock { $0 }
        return await look().filter { $0.note?.isReturning == true && !abandoned.contains($0.name) }
    }

    package func settle() async throws {
        let end = time.now + Self.patience
        while true {
            let returning = await hostsOnTheirWay()
            // A look that is broken off reaches no host.
            try Task.checkCancellation()
            if returning.isEmpty { return }
            for state in returning {
                guard let link = link(state.name) else { continue }
                do { try await bringHome(state, by: link) } catch ClusterAPIError.unreachable {
                    // It is looked at again.
                    DebugLog.retry("return-host", reason: "the engine is unreachable", ["node": state.name])
                }
            }
            if time.now > end, let reason = returning.lazy.compactMap(Self.delay).first {
                late.withLock { $0.formUnion(returning.map(\.name)) }
                throw ClusterAPIError.unexpected(reason)
            }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    /// Why a host is not back yet, and what to do.
    private static func delay(of host: ComposeHostState) -> String? {
        let wayOn = "then run `evenkeel uncordon \(host.name)`"
        if !host.isReachable {
            return "\(host.name) serves nobody yet, as its Docker engine does not answer: bring it up, \(wayOn)"
        }
        let services = Set(host.missing().all.map(\.service)).sorted().joined(separator: ", ")
        if services.isEmpty { return nil }
        return "\(host.name) serves nobody yet, as \(services) did not get healthy: mend that, \(wayOn)"
    }
}
