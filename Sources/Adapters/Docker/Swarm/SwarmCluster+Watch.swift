package import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Watches the swarm by polling, because tasks send no events.
extension SwarmCluster {
    /// If the swarm's managers do not respond for this long, Evenkeel treats the state of the services as unknown.
    private static let watchTimeout: Duration = .seconds(5)

    package func snapshot() async throws -> Cluster {
        // The user may have pulled a missing image since.
        imageCache.withLock { $0 = $0.filter { $0.value != nil } }
        return SwarmSnapshotBuilder(try await addingImages(to: state())).cluster()
    }

    /// The spec of a service shows neither the health check nor the volumes of its image.
    private func addingImages(
        to state: SwarmState,
        timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> SwarmState {
        let references = Set(state.services.filter(\.isReplicated).map(\.image))
        for reference in references.subtracting(imageCache.withLock { $0.keys }).sorted() where !reference.isEmpty {
            let image = try await read("/images/\(reference)/json", timeout: timeout).map { SwarmImage(json: $0) }
            imageCache.withLock { $0[reference] = .some(image) }
        }
        var state = state
        state.images = imageCache.withLock { $0.compactMapValues(\.self) }
        return state
    }

    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        .emitting { try await self.follow($0) }
    }

    private func follow(_ emit: @escaping @Sendable (ClusterWatchEvent) -> Void) async throws {
        let polling = ClusterPoller(every: .seconds(1), time: time)
        while true {
            try await polling.poll(emitting: emit) { publish in
                let state = try await addingImages(to: state(timeout: Self.watchTimeout), timeout: Self.watchTimeout)
                let cluster = SwarmSnapshotBuilder(state).cluster()
                lastSnapshot.withLock { $0 = cluster }
                publish(cluster)
                if lease.writeGuard.holder != nil { try await reconcile(state) }
            }
        }
    }

    /// Activates uncordoned hosts, removes unneeded constraints, and resumes paused task moves.
    ///
    /// Never waits, because that would block the watch. The next poll retries unfinished work.
    ///
    /// - Parameter areAllMovesDone: if true, active hosts skip the rest of `reopenDelay`.
    func reconcile(_ state: SwarmState, areAllMovesDone: Bool = false) async throws {
        let timeout = Self.watchTimeout
        let now = time.now
        for host in state.nodes where host.isAboutToReopen && host.isReady {
            if host.opensAt.map({ $0 <= now }) ?? true { try await activate(host, timeout) }
        }
        let reopened = state.nodes.filter { host in
            host.isJustReopened && (areAllMovesDone || host.opensAt.map { $0 <= now } ?? true)
        }
        // Remove `opensAtLabel` only when no service excludes the host any more. A label change makes Docker check all
        // constraints again. Docker would then reject the tasks of such a service.
        for host in reopened
        where !state.services.contains(where: {
            $0.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host.id] != nil
        }) {
            try await changeHost(host.id, timeout: timeout) { $0.isJustReopened ? $0.spec(.active, owner: nil) : nil }
        }
        for service in state.services {
            for change in state.changesToRevert(of: service, for: currentRunID, reopened: Set(reopened.map(\.id))) {
                try await revertServiceIfSafe(service.id, change.label, change.host, timeout)
            }
            if hasStalled(service, state) {
                try await changeService(service.id, timeout: timeout) {
                    $0.updateState == "paused" ? $0.spec : nil
                }
            }
        }
    }

    /// True if Swarm has paused the service's update, and no new task is starting. Two polls in a row must show this,
    /// because Swarm also retries by itself.
    private func hasStalled(_ service: SwarmService, _ state: SwarmState) -> Bool {
        let hosts = TemporarySwarmServiceDrainEdits.ownersByHost(
            TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
            on: service.spec
        )
        .keys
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
    /// Returns the temporary placement constraints that the service no longer needs.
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
        if !TemporarySwarmServiceDrainEdits.isApplied(on: service.spec) || TaskReplacementProgress.isUnsafeToUpdate(own)
        {
            return []
        }
        var due: [(label: String, host: String)] = []
        for (id, owner) in TemporarySwarmServiceDrainEdits.ownersByHost(
            TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
            on: service.spec
        )
        where !hasHost(id) || reopened.contains(id) || isConstraintAbandoned(id, by: owner, run) {
            due.append((label: TemporarySwarmServiceDrainEdits.excludeLabelPrefix, host: id))
        }
        for id in TemporarySwarmServiceDrainEdits.ownersByHost(
            TemporarySwarmServiceDrainEdits.pinLabelPrefix,
            on: service.spec
        ).keys {
            let hasReturned = own.contains { $0.node == id && !$0.isStopping }
            let isOpen = nodes.contains { $0.id == id && $0.availability == .active }
            if !hasHost(id) || hasReturned && isOpen {
                due.append((label: TemporarySwarmServiceDrainEdits.pinLabelPrefix, host: id))
            }
        }
        return due
    }

    private func hasHost(_ id: String) -> Bool { nodes.contains { $0.id == id } }

    /// True if another run, `owner`, has left behind its constraint that keeps tasks off `host`. False while `owner`
    /// still has the host cordoned, because that run might be resumed.
    private func isConstraintAbandoned(_ host: String, by owner: String, _ run: String?) -> Bool {
        guard let run, owner != run else { return false }
        return !nodes.contains { $0.id == host && $0.labels[SwarmNode.ownerLabel] == owner }
    }
}
