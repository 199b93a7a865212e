import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Cordons, drains and uncordons the hosts of a swarm.
extension SwarmCluster {
    /// The delay before tasks may move to a host after its maintenance. The overlay network must first discover the
    /// host by gossip (moby#53142).
    ///
    /// Pending tasks that only this host can run start at once, because they are down anyway.
    static let reopenDelay: Duration = .seconds(30)
    /// The timeout for the remaining tasks of a host to stop, after the host was set to `drain`.
    private static let taskStopTimeout: Duration = .seconds(60)
    /// How long an uncordoned host may take to be fully back in service, after `reopenDelay`.
    private static let hostReturnTimeout: Duration = .seconds(300)

    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let host = try await host(named: node) else { return .gone }
        var outcome = CordonOutcome.cordoned
        let exists = try await changeHost(host.id) { host in
            if host.availability != .active, !host.isAboutToReopen {
                let present = host.labels[SwarmNode.ownerLabel]
                outcome = present == owner ? .alreadyOurs : .cordonedByOther(owner: present)
                return nil
            }
            outcome = .cordoned
            return host.spec(.pause, owner: owner)
        }
        return exists ? outcome : .gone
    }

    /// Sets the host to `drain`, so that Docker stops its remaining tasks, such as those of global services.
    package func closeForMaintenance(node: String, owner: String) async throws {
        guard let host = try await host(named: node) else { return }
        try await removeTemporaryConstraints(TemporarySwarmServiceDrainEdits.excludeLabelPrefix, host.id)
        var isOurs = false
        try await changeHost(host.id) { host in
            isOurs = host.availability != .active && host.labels[SwarmNode.ownerLabel] == owner
            return isOurs && host.availability == .pause ? host.spec(.drain, owner: owner) : nil
        }
        let end = time.now + Self.taskStopTimeout
        // Wait until the host's remaining tasks have stopped. Ignore the tasks of jobs, because a Swarm drain does not
        // stop them.
        while isOurs, !host.isDown, time.now < end,
            try await tasks(on: host.id).contains(where: { $0.desiredState != .complete })
        {
            try await time.sleep(until: time.now + .milliseconds(500))
        }
    }

    /// Uncordons the host. Some services might have a constraint that excludes this host. These constraints are removed
    /// first, or Docker would reject the services' tasks on the host.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let host = try await host(named: node) else { return .nothingToDo }
        if host.availability != .active, !host.isAboutToReopen, host.labels[SwarmNode.ownerLabel] != owner {
            try await removeExcludingConstraints(host)
            return .cordonedByOther(owner: host.labels[SwarmNode.ownerLabel])
        }
        try await removeTemporaryConstraints(TemporarySwarmServiceDrainEdits.excludeLabelPrefix, host.id)
        let hasUnscheduledTask = try await state().hasUnscheduledTask
        var outcome = UncordonOutcome.nothingToDo
        try await changeHost(host.id) { host in
            if host.isAboutToReopen || host.isJustReopened && self.lease.writeGuard.holder != nil { return nil }
            let present = host.labels[SwarmNode.ownerLabel]
            if host.availability == .active {
                return present == nil && !host.isJustReopened ? nil : host.spec(.active, owner: nil)
            }
            if present != owner {
                outcome = .cordonedByOther(owner: present)
                return nil
            }
            outcome = .uncordoned
            // Commands without the Lease activate the host at once. Unlike a run, they exit before `reopenDelay` has
            // passed.
            guard host.availability == .drain, self.lease.writeGuard.holder != nil else {
                return host.spec(.active, owner: nil)
            }
            let end = self.time.now + Self.reopenDelay
            return hasUnscheduledTask
                ? host.spec(.active, owner: nil, opensAt: end) : host.spec(.pause, owner: owner, opensAt: end)
        }
        if lease.writeGuard.holder == nil {
            try await removeTemporaryConstraints(TemporarySwarmServiceDrainEdits.pinLabelPrefix, host.id)
        }
        return outcome
    }

    package func revertDrain(node: String) async throws {
        if let host = try await host(named: node) { try await removeExcludingConstraints(host) }
    }

    /// Removes the constraints that keep services off this host. The run that cordoned the host keeps its constraints,
    /// because it might be resumed.
    private func removeExcludingConstraints(_ host: SwarmNode) async throws {
        try await removeTemporaryConstraints(
            TemporarySwarmServiceDrainEdits.excludeLabelPrefix,
            host.id,
            exceptOf: host.labels[SwarmNode.ownerLabel]
        )
    }

    package func waitForReturningNodes() async throws {
        while !lease.writeGuard.isLost {
            let state = try await state()
            try await reconcile(state, areAllMovesDone: true)
            if returningHosts(in: state).isEmpty { return try throwIfHostsAreLate(in: state) }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    package func returningNodes() async throws -> [String] {
        let state = try await state()
        return returningHosts(in: state).map { state.name(of: $0) }
    }

    /// Returns the uncordoned hosts that are not fully in service yet. Evenkeel stops waiting for a host after
    /// `hostReturnTimeout`, and leaves its activation to the next run.
    private func returningHosts(in state: SwarmState) -> [SwarmNode] {
        let hosts = state.nodes.filter { state.isReturning($0) }
        let now = time.now
        let begun = returningSince.withLock { known in
            let moments = hosts.map { ($0.id, known[$0.id] ?? $0.opensAt ?? now) }
            known = Dictionary(moments, uniquingKeysWith: { first, _ in first })
            return known
        }
        return hosts.filter { host in
            host.isAboutToReopen && host.isReady || now.since(begun[host.id] ?? now) < Self.hostReturnTimeout
        }
    }

    private func throwIfHostsAreLate(in state: SwarmState) throws {
        let late = state.nodes.filter { state.isReturning($0) }
        if late.isEmpty { return }
        throw ClusterAPIError.unexpected(
            "timed out after \(Self.hostReturnTimeout.components.seconds / 60) min waiting for hosts to return to "
                + "service: \(late.map { state.reasonNotBackInService(of: $0) }.joined(separator: "; ")), then retry"
        )
    }

    func activate(_ host: SwarmNode, _ timeout: Duration) async throws {
        try await changeHost(host.id, timeout: timeout) { $0.isAboutToReopen ? $0.spec(.active, owner: nil) : nil }
    }
}

extension SwarmState {
    fileprivate func name(of host: SwarmNode) -> String { hosts.name(of: host.id) ?? host.id }

    /// Explains why the uncordoned host is not yet fully back in service, and what the user can do.
    fileprivate func reasonNotBackInService(of host: SwarmNode) -> String {
        if let moving = services.first(where: {
            $0.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host.id] != nil
        }
        )?.name {
            return """
                \(name(of: host)) is waiting for the service \(moving) to start a new task; check `docker service ps \
                \(moving)`
                """
        }
        let missing = services.first { $0.labels[TemporarySwarmServiceDrainEdits.pinLabelPrefix + host.id] != nil }?
            .name
        guard host.availability == .active, let missing else {
            return "\(name(of: host)) is not back yet; bring the host up, or remove it with `docker node rm --force`"
        }
        return """
            on \(name(of: host)), the service \(missing) has not restarted; check `docker service ps \(missing)`
            """
    }
}

extension SwarmNode {
    /// Returns the host's complete spec, with the given availability and labels. An update must send the complete spec,
    /// because Docker erases every field that the update omits.
    func spec(_ availability: Availability, owner: String?, opensAt: Instant? = nil) -> JSONValue {
        var spec = json["Spec"]
        spec["Availability"] = .string(availability.rawValue)
        spec["Labels"][Self.ownerLabel] = owner.map { .string($0) } ?? .null
        spec["Labels"][Self.opensAtLabel] = opensAt.map { .string("\($0)") } ?? .null
        return spec
    }

    /// After the host's maintenance, Evenkeel moves no tasks to the host before this time. Nil if the host has no such
    /// delay.
    var opensAt: Instant? { labels[Self.opensAtLabel].flatMap { Instant(text: $0) } }
}
