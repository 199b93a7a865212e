import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Moves tasks off a host.
extension SwarmCluster {
    /// Moves this task off its host, together with all other tasks of the same service on that host. The service's move
    /// strategy (`start-first`, `stop-first` or `stay`) decides how.
    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let task = try await read("/tasks/\(uid)").map({ SwarmTask(json: $0) }), task.isLive,
            let hostID = task.node
        else { return .gone }
        if task.isStopping { return .admitted }
        async let hostObject = read("/nodes/\(hostID)")
        async let serviceObject = read("/services/\(task.service)")
        guard let host = try await hostObject.map({ SwarmNode(json: $0) }),
            let service = try await serviceObject.map({ SwarmService(json: $0) })
        else { return .gone }
        // Evenkeel moves a task by adding a placement constraint to its service. On an active host, this would stop all
        // tasks of the service at once. So the host must be cordoned.
        guard host.availability != .active, !host.isAboutToReopen else {
            return .denied(message: "\(host.hostName) is still accepting tasks (its availability is not set to pause)")
        }
        // A label on the service records who moves this task. Use the current run, even if another owner cordoned the
        // host.
        let owner = currentRunID ?? host.labels[SwarmNode.ownerLabel] ?? "evenkeel"
        if service.mode == .job { return try await stopJob(task, of: service, on: host) }
        if let denial = service.denialDuringUpdate { return denial }
        var strategy = moveStrategy(of: service, uid)
        if strategy == .stay {
            // The last snapshot says that the task cannot move, but the snapshot might be outdated. Read the swarm
            // again: another host might be back from maintenance, and have room for the task.
            let present = SwarmSnapshotBuilder(try await state()).cluster()
            lastSnapshot.withLock { $0 = present }
            strategy = self.moveStrategy(of: service, uid)
        }
        do {
            if strategy == .stay { return try await stop(service, with: host, for: owner) }
            if strategy == .startFirst, try await isLeavingAnotherHost(service, than: host.id, for: owner) {
                return .blockedByBudget(
                    message: """
                        waiting for the \(service.name) tasks that were moved earlier to start running
                        """
                )
            }
            try await move(service, off: host.id, for: owner, by: strategy)
            return .admitted
        } catch ClusterAPIError.unexpected(let message) {
            return .denied(message: message)
        }
    }

    /// The same as an eviction, because a swarm has no PDBs to bypass.
    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    private func moveStrategy(of service: SwarmService, _ task: String) -> TaskMoveStrategy {
        TaskMoveStrategy(of: service, task: task, in: lastSnapshot.withLock { $0 })
    }

    /// True while tasks from another host's drain are still starting. A service update could then stop tasks that serve
    /// traffic.
    private func isLeavingAnotherHost(
        _ service: SwarmService,
        than host: String,
        for owner: String
    ) async throws -> Bool {
        if service.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host] == owner { return false }
        if TaskReplacementProgress.isStarting(try await tasks(of: service.id), besides: host) { return true }
        let now = time.now
        return lastMoves.withLock { sent in
            if let last = sent[service.id], last.host != host, now.since(last.at) < Self.taskCreationDelay {
                return true
            }
            sent[service.id] = (host: host, at: now)
            return false
        }
    }

    /// The maximum time until the new tasks of an updated service appear in the API.
    private static let taskCreationDelay: Duration = .seconds(3)

    private func move(
        _ service: SwarmService,
        off host: String,
        for owner: String,
        by strategy: TaskMoveStrategy
    ) async throws {
        let present = try await tasks(of: service.id).filter(\.isLive)
        let count = present.count { $0.node == host }
        let parallelism = strategy == .startFirst ? max(1, (count + 3) / 4) : 1
        let now = time.now
        let justReopenedHosts = try await list("/nodes").map { SwarmNode(json: $0) }
            .filter { $0.isJustReopened && $0.id != host && ($0.opensAt ?? now) > now }.map(\.id)
        // Keep the service off hosts that have just returned from maintenance. Skip hosts that already run one of its
        // tasks, or Swarm would move that task too.
        let avoided = justReopenedHosts.filter { id in !present.contains { $0.node == id } }
        try await changeService(service.id) { service in
            if service.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host] == owner { return nil }
            return try (avoided + [host]).reduce(service.spec) { spec, host in
                try TemporarySwarmServiceDrainEdits.excluding(
                    spec,
                    host: host,
                    for: owner,
                    by: strategy,
                    parallelism: parallelism
                )
            }
        }
    }

    /// Stops a service that cannot move, by setting its host to `drain`. The host's jobs must finish first, and its
    /// movable tasks must leave. Until then, the request is refused.
    private func stop(_ service: SwarmService, with host: SwarmNode, for owner: String) async throws -> EvictionOutcome
    {
        // Wait for the host's jobs first, so that the service stays available in the meantime.
        if let job = try await job(on: host) {
            return .blockedByBudget(
                message:
                    "\(service.name) will not be stopped until the job \(job.name) has finished on \(host.hostName)"
            )
        }
        var staying = [service.id: service]
        for task in try await tasks(on: host.id) where task.service != service.id {
            guard let other = try await read("/services/\(task.service)").map({ SwarmService(json: $0) }),
                other.isReplicated
            else { continue }
            // Wait only for the services that can move. Two services that cannot move would wait for each other
            // forever.
            if other.labels[TemporarySwarmServiceDrainEdits.excludeLabelPrefix + host.id] != nil
                || moveStrategy(of: other, task.id) != .stay
            {
                return .blockedByBudget(
                    message: """
                        \(service.name) can be stopped only by draining its host, so \(other.name) must first move \
                        off \(host.hostName)
                        """
                )
            }
            // Refuse the drain if a service with local data has an unfinished update. Evenkeel cannot pin that service
            // to its host. The service would start elsewhere with an empty volume.
            if TaskMoveStrategy(of: other) == .stay, let denial = other.denialDuringUpdate { return denial }
            staying[other.id] = other
        }
        // Pin the services with local data to this host before the drain stops their tasks. Otherwise Swarm would start
        // them on other hosts with empty volumes.
        for one in staying.values { try await pin(one, on: host.id, for: owner) }
        try await changeHost(host.id) {
            $0.availability == .pause ? $0.spec(.drain, owner: $0.labels[SwarmNode.ownerLabel]) : nil
        }
        return .admitted
    }

    /// Pins a single-replica service with local data to its host, so that its task restarts only there.
    private func pin(_ service: SwarmService, on host: String, for owner: String) async throws {
        guard case .replicated(1) = service.mode, TaskMoveStrategy(of: service) == .stay else { return }
        try await changeService(service.id) { service in
            if service.labels[TemporarySwarmServiceDrainEdits.pinLabelPrefix + host] != nil { return nil }
            return try TemporarySwarmServiceDrainEdits.pinning(service.spec, on: host, for: owner)
        }
    }

    /// Removes Evenkeel's placement constraints for one host from all services, except those that `run` has added.
    func removeTemporaryConstraints(_ label: String, _ host: String, exceptOf run: String? = nil) async throws {
        let services = try await list("/services", where: ["label": [label + host]]).map { SwarmService(json: $0) }
        try await withThrowingTaskGroup { group in
            for service in services where run == nil || service.labels[label + host] != run {
                group.addTask { try await self.revertService(service.id, label, host) }
            }
            try await group.waitForAll()
        }
    }

    private func revertService(_ id: String, _ label: String, _ host: String) async throws {
        try await waitForNewTasks(of: id, from: host)
        try await restoreService(id, label, host)
    }

    /// Removes one temporary constraint from a service. Does nothing while new tasks are starting, because the update
    /// could stop the old tasks.
    func revertServiceIfSafe(_ id: String, _ label: String, _ host: String, _ timeout: Duration) async throws {
        if TaskReplacementProgress.isUnsafeToUpdate(try await tasks(of: id, timeout)) { return }
        try await restoreService(id, label, host, timeout)
    }

    private func restoreService(
        _ id: String,
        _ label: String,
        _ host: String,
        _ timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws {
        var isReverted = false
        try await changeService(id, timeout: timeout) { service in
            let spec = try TemporarySwarmServiceDrainEdits.reverting(service.spec, label, host)
            isReverted = spec != nil
            return spec
        }
        // Write the clean spec a second time, to overwrite Docker's copy of the previous spec. That copy still has
        // Evenkeel's constraint, and `docker service rollback` would bring it back.
        if isReverted { try await changeService(id, timeout: timeout) { $0.spec } }
    }

    private func tasks(
        of service: String,
        _ timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> [SwarmTask] {
        try await list("/tasks", where: ["service": [service]], timeout: timeout).map { SwarmTask(json: $0) }
    }

    /// How long Evenkeel waits for a new task to start before it updates the service. An earlier update could stop the
    /// old task while it still serves. After this timeout, Evenkeel gives up the update.
    private static let newTaskTimeout: Duration = .seconds(120)
    /// Replaces `newTaskTimeout` if the new tasks come from another host's drain. It is longer, because that drain
    /// might have only just begun.
    private static let otherDrainTimeout: Duration = .seconds(600)

    private func waitForNewTasks(of service: String, from host: String) async throws {
        let start = time.now
        while true {
            let tasks = try await tasks(of: service)
            if !TaskReplacementProgress.isUnsafeToUpdate(tasks) { return }
            let isOwn = TaskReplacementProgress(tasks, from: host).isUnsafeToUpdate
            let timeout = isOwn ? Self.newTaskTimeout : Self.otherDrainTimeout
            if time.now.since(start) >= timeout || areWaitsCancelled.load(ordering: .relaxed) { break }
            try await time.sleep(until: time.now + .milliseconds(250))
        }
        let name = try await read("/services/\(service)").map { SwarmService(json: $0).name } ?? service
        throw ClusterAPIError.denied(
            "the new task of \(name) is still starting, and the old one is still serving; check `docker service ps "
                + "\(name)`, then retry"
        )
    }

    package func cancelWaits() { areWaitsCancelled.store(true, ordering: .relaxed) }

    package func evictionDelays(on node: String) async throws -> [String] {
        guard let host = try await host(named: node) else { return [] }
        let waiting = try await list("/tasks", where: ["desired-state": ["running"]]).map { SwarmTask(json: $0) }
            .filter { $0.node == nil && !$0.errorMessage.isEmpty }
        var sentences: [String] = []
        for id in Set(try await tasks(on: host.id).map(\.service)).sorted() {
            guard let task = waiting.first(where: { $0.service == id }) else { continue }
            let name = try await read("/services/\(id)").map { SwarmService(json: $0).name } ?? id
            sentences.append("the new task of \(name) cannot be scheduled: \(task.errorMessage)")
        }
        return sentences
    }
}

extension SwarmService {
    var isReplicated: Bool { if case .replicated = mode { true } else { false } }

    /// Denies the eviction if a user or another tool has started an update of the service, and the update is
    /// unfinished. Otherwise nil.
    fileprivate var denialDuringUpdate: EvictionOutcome? {
        blockingUpdate.map { EvictionOutcome.denied(message: $0.words) }
    }
}

extension TaskMoveStrategy {
    /// Chooses how one task is moved. A task that fits on no other host gets `stay`, and is down during the
    /// maintenance.
    ///
    /// - Parameter cluster: the latest snapshot, if any.
    init(of service: SwarmService, task: String, in cluster: Cluster?) {
        self.init(of: service)
        guard self != .stay, let cluster, let pod = cluster.pods.first(where: { $0.uid == task }) else { return }
        if !cluster.fitsOnAnotherNode(for: pod) { self = .stay }
    }
}

extension Cluster {
    /// True if another schedulable node can run the pod now. Only hard requirements are checked, not placement
    /// preferences.
    func fitsOnAnotherNode(for pod: Pod) -> Bool {
        nodes.contains { node in
            guard node.name != pod.node, node.ready, !node.unschedulable else { return false }
            guard pod.nodeAffinity.isEmpty || pod.nodeAffinity.contains(where: { $0.matches(node) }) else {
                return false
            }
            let others = pods(on: node.name)
            let free = others.reduce(node.allocatable) { $0 - $1.requests }
            let ports = others.flatMap(\.hostPorts)
            return free.covers(pod.requests)
                && !pod.hostPorts.contains { port in ports.contains { $0.conflicts(with: port) } }
        }
    }
}
