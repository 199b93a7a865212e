package import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Watches the swarm by polling, because tasks send no events.
extension SwarmCluster {
    /// If the swarm's managers do not respond for this long, Evenkeel treats the state of the services as unknown.
    private static let watchTimeout: Duration = .seconds(5)

    package func snapshot() async throws -> Cluster {
        var state = try await state()
        state.imageChecks = try await imageChecks(of: state.services)
        return SwarmSnapshotBuilder(state).cluster()
    }

    /// Reads whether each image has a health check, because the service's spec does not show a health check from the
    /// image. Images are immutable, so the result is cached.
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

    /// Does the background work that is due at each poll. Activates uncordoned hosts after the delay `reopenDelay`.
    /// Removes Evenkeel's temporary placement constraints that services no longer need. Resumes task moves that Swarm
    /// has paused.
    ///
    /// This method never waits, because that would block the watch. Unfinished work is retried at the next poll.
    ///
    /// - Parameter isEnd: true if Evenkeel will move no more tasks. Hosts that are already active then skip the rest of
    ///   `reopenDelay`.
    func reconcile(_ state: SwarmState, isEnd: Bool = false) async throws {
        let timeout = Self.watchTimeout
        let now = time.now
        for host in state.nodes where host.isAboutToReopen && host.isReady {
            if host.opensAt.map({ $0 <= now }) ?? true { try await activate(host, timeout) }
        }
        let reopened = state.nodes.filter { host in
            host.isJustReopened && (isEnd || host.opensAt.map { $0 <= now } ?? true)
        }
        // The label `opensAtLabel` marks a host that has just returned from maintenance. Remove that label now, unless
        // a service still has a constraint that excludes the host. A change of a host's labels makes Docker check all
        // constraints again. Docker would then reject the tasks of that service on the host.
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

    /// True if the move of a service off a host is stuck. That means that Swarm has paused the service's update, and no
    /// new task is starting.
    ///
    /// Two polls in a row must show this state, because Swarm retries by itself shortly after a task has failed.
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
    /// Returns the temporary placement constraints that Evenkeel can now remove from the service.
    ///
    /// One kind of constraint excludes a host. It is removed when tasks may move to the host again, or if it remains
    /// from a killed drain. The other kind ties a task to a host. It is removed when the task is back on that host.
    /// Both kinds are removed if the host has left the swarm.
    ///
    /// - Parameters:
    ///   - run: the ID of the current run.
    ///   - reopened: the hosts that may receive moved tasks again.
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

    /// True if Evenkeel's constraint that keeps a service off this host is no longer needed. `owner` is the run or user
    /// that added the constraint. The current run still needs its constraints. Another run still needs its constraint
    /// while it keeps the host cordoned, because that run may be resumed.
    private func isAbandoned(_ host: String, by owner: String, _ run: String?) -> Bool {
        guard let run, owner != run else { return false }
        return !nodes.contains { $0.id == host && $0.labels[SwarmNode.ownerLabel] == owner }
    }
}
