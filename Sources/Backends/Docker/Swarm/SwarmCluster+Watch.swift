package import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Following the swarm. Its tasks send no events, so it is asked again and again.
extension SwarmCluster {
    /// After this time without an answer nobody knows how the services are.
    private static let watchTimeout: Duration = .seconds(5)

    package func snapshot() async throws -> Cluster {
        var state = try await state()
        state.imageChecks = try await imageChecks(of: state.services)
        return SwarmSnapshotBuilder(state).cluster()
    }

    /// Services do not say what their images bring along. An image never changes, so each is looked at once.
    private func imageChecks(of services: [SwarmService]) async throws -> [String: Bool] {
        let images = Set(services.filter { $0.mode != .job && $0.hasHealthCheck == nil }.map(\.image))
        for image in images.subtracting(imageChecks.withLock { $0.keys }).sorted() where !image.isEmpty {
            guard let seen = try await read("/images/\(image)/json") else { continue }
            let isChecked = SwarmService.isHealthCheckEnabled(seen["Config"]["Healthcheck"]) ?? false
            imageChecks.withLock { $0[image] = isChecked }
        }
        return imageChecks.withLock { $0 }
    }

    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .following { try await self.follow($0) }
    }

    private func follow(_ emit: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        let polling = ClusterPoller(every: .seconds(1), time: time)
        while true {
            try await polling.poll(emitting: emit) { publish in
                let state = try await state(timeout: Self.watchTimeout)
                let cluster = SwarmSnapshotBuilder(state).cluster()
                lastSnapshot.withLock { $0 = cluster }
                publish(cluster)
                if lease.fence.holder != nil { try await reconcile(state) }
            }
        }
    }

    /// What is due by now: hosts that have rested, tasks that are home again, and moves that a failure has stopped.
    ///
    /// Nothing here waits, as others want to see the swarm meanwhile: what cannot be done yet is due at the next look again.
    ///
    /// - Parameter isEnd: no task moves any more, so that none has to be kept from a host.
    func reconcile(_ state: SwarmState, isEnd: Bool = false) async throws {
        let timeout = Self.watchTimeout
        let now = time.now
        for host in state.nodes where host.isAboutToReopen && host.isReady {
            if host.opensAt.map({ $0 <= now }) ?? true { try await activate(host, timeout) }
        }
        let reopened = state.nodes.filter { host in
            host.isJustReopened && (isEnd || host.opensAt.map { $0 <= now } ?? true)
        }
        // An engine rejects what runs against a service's constraints on a host whose labels change.
        for host in reopened
        where !state.services.contains(where: { $0.labels[TemporaryServiceChange.excludeLabel + host.id] != nil }) {
            try await changeHost(host.id, timeout: timeout) { $0.isJustReopened ? $0.spec(.active, owner: nil) : nil }
        }
        for service in state.services {
            for change in state.changesToRevert(of: service, for: holdingRun, reopened: Set(reopened.map(\.id))) {
                try await revertServiceIfSafe(service.id, change.label, change.host, timeout)
            }
            if hasStalled(service, state) {
                try await changeService(service.id, timeout: timeout) {
                    $0.updateState == "paused" ? $0.spec : nil
                }
            }
        }
    }

    /// Whether the service does not go on leaving a host by itself, though its new tasks are healthy, or are none.
    ///
    /// Only the second look in a row counts: after a failure the engine makes its next try a moment later.
    private func hasStalled(_ service: SwarmService, _ state: SwarmState) -> Bool {
        let hosts = TemporaryServiceChange.hosts(TemporaryServiceChange.excludeLabel, on: service.spec).keys
        let tasks = state.tasks.filter { $0.service == service.id }
        let isStalled =
            service.updateState == "paused" && !hosts.isEmpty
            && !hosts.contains { TaskReplacementProgress(tasks, from: $0).isPending }
        return stalledServices.withLock { stalled in
            if !isStalled {
                stalled.remove(service.id)
                return false
            }
            return !stalled.insert(service.id).inserted
        }
    }
}

extension SwarmState {
    /// What was lent to a service for hosts that have their task again, or are no longer in the swarm; and what a drain by hand
    /// has left that has died.
    ///
    /// - Parameters:
    ///   - run: the one at work.
    ///   - rested: hosts that tasks may move to again.
    func changesToRevert(
        of service: SwarmService,
        for run: String? = nil,
        reopened: Set<String> = []
    ) -> [(label: String, host: String)] {
        let own = tasks.filter { $0.service == service.id }
        if !TemporaryServiceChange.isApplied(on: service.spec) || TaskReplacementProgress.isUnsafeToUpdate(own) {
            return []
        }
        var due: [(label: String, host: String)] = []
        for (id, owner) in TemporaryServiceChange.hosts(TemporaryServiceChange.excludeLabel, on: service.spec)
        where !hasHost(id) || reopened.contains(id) || isAbandoned(id, by: owner, run) {
            due.append((label: TemporaryServiceChange.excludeLabel, host: id))
        }
        for id in TemporaryServiceChange.hosts(TemporaryServiceChange.pinLabel, on: service.spec).keys {
            let hasReturned = own.contains { $0.node == id && !$0.isStopping }
            let isOpen = nodes.contains { $0.id == id && $0.availability == .active }
            if !hasHost(id) || hasReturned && isOpen { due.append((label: TemporaryServiceChange.pinLabel, host: id)) }
        }
        return due
    }

    private func hasHost(_ id: String) -> Bool { nodes.contains { $0.id == id } }

    /// Only a run can go on that has cordoned the host itself.
    private func isAbandoned(_ host: String, by owner: String, _ run: String?) -> Bool {
        guard let run, owner != run else { return false }
        return !nodes.contains { $0.id == host && $0.labels[SwarmNode.ownerLabel] == owner }
    }
}
