package import BackendAPI
import ClusterModel
import Support
import Synchronization

/// Taking hosts from the scheduler, and giving them back.
extension SwarmCluster {
    /// So long a host rests that was away: for some seconds after its return, others cannot reach the containers there, as
    /// the overlay network learns of it by gossip (moby#53142). Tasks that have waited for the host are down anyway, and start at
    /// once; then only those that move are kept from it.
    static let reopenDelay: Duration = .seconds(30)
    /// For tasks to end that go down with their host.
    private static let taskStopTimeout: Duration = .seconds(60)
    /// For a host to be ready after its rest, and for its tasks to be home.
    private static let hostReturnTimeout: Duration = .seconds(300)

    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let host = try await host(named: node) else { return .gone }
        var outcome = CordonOutcome.cordoned
        let exists = try await changeHost(host.id) { host in
            if host.availability != .active, !host.isAboutToReopen {
                let present = host.labels[SwarmNode.ownerLabel]
                outcome = present == owner ? .alreadyOurs : .foreign(owner: present)
                return nil
            }
            outcome = .cordoned
            return host.spec(.pause, owner: owner)
        }
        return exists ? outcome : .gone
    }

    /// The engine stops what is left in the same moment: tasks of global services, and those that come back with the host.
    package func closeForMaintenance(node: String, owner: String) async throws {
        guard let host = try await host(named: node) else { return }
        try await revertServices(TemporaryServiceChange.excludeLabel, host.id)
        var isOurs = false
        try await changeHost(host.id) { host in
            isOurs = host.availability != .active && host.labels[SwarmNode.ownerLabel] == owner
            return isOurs && host.availability == .pause ? host.spec(.drain, owner: owner) : nil
        }
        let end = time.now + Self.taskStopTimeout
        // No drain ends a job, and what is left of one by now belongs to a service that was removed.
        while isOurs, !host.isDown, time.now < end,
            try await tasks(on: host.id).contains(where: { $0.desiredState != .complete })
        {
            try await time.sleep(until: time.now + .milliseconds(500))
        }
    }

    /// The services come first: while one of them may not use the host, the engine rejects its tasks there as soon as the
    /// host is active.
    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let host = try await host(named: node) else { return .nothingToDo }
        if host.availability != .active, !host.isAboutToReopen, host.labels[SwarmNode.ownerLabel] != owner {
            try await recall(host)
            return .foreign(owner: host.labels[SwarmNode.ownerLabel])
        }
        try await revertServices(TemporaryServiceChange.excludeLabel, host.id)
        let hasUnscheduledTask = try await state().hasUnscheduledTask
        var outcome = UncordonOutcome.nothingToDo
        try await changeHost(host.id) { host in
            if host.isAboutToReopen || host.isJustReopened && self.lease.fence.holder != nil { return nil }
            let present = host.labels[SwarmNode.ownerLabel]
            if host.availability == .active {
                return present == nil && !host.isJustReopened ? nil : host.spec(.active, owner: nil)
            }
            if present != owner {
                outcome = .foreign(owner: present)
                return nil
            }
            outcome = .uncordoned
            // Only who has the lease is still here when the rest is over.
            guard host.availability == .drain, self.lease.fence.holder != nil else {
                return host.spec(.active, owner: nil)
            }
            let end = self.time.now + Self.reopenDelay
            return hasUnscheduledTask
                ? host.spec(.active, owner: nil, opensAt: end) : host.spec(.pause, owner: owner, opensAt: end)
        }
        if lease.fence.holder == nil { try await revertServices(TemporaryServiceChange.pinLabel, host.id) }
        return outcome
    }

    package func revertDrain(node: String) async throws {
        if let host = try await host(named: node) { try await recall(host) }
    }

    /// A run that can go on finds its host by its own cordon, and its services as it has left them.
    private func recall(_ host: SwarmNode) async throws {
        try await revertServices(
            TemporaryServiceChange.excludeLabel,
            host.id,
            exceptOf: host.labels[SwarmNode.ownerLabel]
        )
    }

    package func waitForReturningNodes() async throws {
        while !lease.fence.isLost {
            let state = try await state()
            try await reconcile(state, isEnd: true)
            if returning(in: state).isEmpty { return try throwIfHostsAreLate(in: state) }
            try await time.sleep(until: time.now + .seconds(1))
        }
    }

    package func returningNodes() async throws -> [String] {
        let state = try await state()
        return returning(in: state).map { state.name(of: $0) }
    }

    /// Hosts that were given back and are not as before yet, but for those whose time is over: the next run opens them.
    private func returning(in state: SwarmState) -> [SwarmNode] {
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
            "not back in service after \(Self.hostReturnTimeout.components.seconds / 60) min: "
                + "\(late.map { state.returnProblem(of: $0) }.joined(separator: "; ")), and repeat this"
        )
    }

    func activate(_ host: SwarmNode, _ timeout: Duration) async throws {
        try await changeHost(host.id, timeout: timeout) { $0.isAboutToReopen ? $0.spec(.active, owner: nil) : nil }
    }
}

extension SwarmState {
    fileprivate func name(of host: SwarmNode) -> String { hosts.name(of: host.id) ?? host.id }

    /// Why the host is not as it was before, and what to do.
    fileprivate func returnProblem(of host: SwarmNode) -> String {
        if let moving = services.first(where: { $0.labels[TemporaryServiceChange.excludeLabel + host.id] != nil })?.name
        {
            return "\(name(of: host)): \(moving) still starts a new task: look at `docker service ps \(moving)`"
        }
        let missing = services.first { $0.labels[TemporaryServiceChange.pinLabel + host.id] != nil }?.name
        guard host.availability == .active, let missing else {
            return "\(name(of: host)): bring it up, or remove it with `docker node rm --force`"
        }
        return "\(name(of: host)): \(missing) has not come back to it: look at `docker service ps \(missing)`"
    }
}

extension SwarmNode {
    /// The host's spec, whole, as the engine wants it: what is left out is erased.
    func spec(_ availability: Availability, owner: String?, opensAt: Instant? = nil) -> JSONValue {
        var spec = json["Spec"]
        spec["Availability"] = .string(availability.rawValue)
        spec["Labels"][Self.ownerLabel] = owner.map { .string($0) } ?? .null
        spec["Labels"][Self.opensAtLabel] = opensAt.map { .string("\($0)") } ?? .null
        return spec
    }

    /// Nil where it does not rest.
    var opensAt: Instant? { labels[Self.opensAtLabel].flatMap { Instant(text: $0) } }
}
