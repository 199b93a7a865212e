package import BackendAPI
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
        // Refuse to move tasks unless the host is cordoned (in Swarm: paused). Evenkeel moves tasks by adding a
        // constraint that excludes the host. On an active host, that constraint would stop all of the service's tasks
        // on the host at once.
        guard host.availability != .active, !host.isAboutToReopen else {
            return .denied(message: "\(host.hostName) is not paused")
        }
        // Evenkeel moves the task by changing its service temporarily. A service label records who made the change.
        // Name the current run in that label, even if another run or a user has cordoned the host.
        let owner = holdingRun ?? host.labels[SwarmNode.ownerLabel] ?? "evenkeel"
        if service.mode == .job { return try await stopJob(task, of: service, on: host) }
        if let denial = service.denialDuringUpdate { return denial }
        var strategy = moveStrategy(of: service, uid)
        if strategy == .stay {
            // The last snapshot says that the task cannot move, but the snapshot may be outdated. Read the swarm again:
            // another host may be back from maintenance, and have room for the task.
            let present = SwarmSnapshotBuilder(try await state()).cluster()
            lastSnapshot.withLock { $0 = present }
            strategy = self.moveStrategy(of: service, uid)
        }
        do {
            if strategy == .stay { return try await stop(service, with: host, for: owner) }
            if strategy == .startFirst, try await isLeavingAnotherHost(service, than: host.id, for: owner) {
                return .blockedByBudget(message: "\(service.name) stays until its new tasks elsewhere run")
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

    /// True if Evenkeel is moving the service's tasks off another host, and the replacement tasks are still starting. A
    /// service update at that time might stop tasks that serve traffic.
    private func isLeavingAnotherHost(
        _ service: SwarmService,
        than host: String,
        for owner: String
    ) async throws -> Bool {
        if service.labels[TemporaryServiceChange.excludeLabel + host] == owner { return false }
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
        let fresh = try await list("/nodes").map { SwarmNode(json: $0) }
            .filter { $0.isJustReopened && $0.id != host && ($0.opensAt ?? now) > now }.map(\.id)
        // The hosts in `fresh` have just returned from maintenance, and must not receive the moved tasks yet. So the
        // service gets constraints that exclude those hosts too. Skip a host if the service already has a task there,
        // because the constraint would move that task away.
        let avoided = fresh.filter { id in !present.contains { $0.node == id } }
        try await changeService(service.id) { service in
            if service.labels[TemporaryServiceChange.excludeLabel + host] == owner { return nil }
            return try (avoided + [host]).reduce(service.spec) { spec, host in
                try TemporaryServiceChange.excluding(
                    spec,
                    host: host,
                    for: owner,
                    by: strategy,
                    parallelism: parallelism
                )
            }
        }
    }

    /// Stops a service whose tasks cannot move to another host. To do so, sets the host to `drain`, which stops all
    /// remaining tasks on the host. The eviction is refused while the host still has movable tasks or unfinished jobs.
    private func stop(_ service: SwarmService, with host: SwarmNode, for owner: String) async throws -> EvictionOutcome
    {
        // While a Swarm job still runs on the host, do not set the host to `drain`. The service that must stop with the
        // host then stays available until the job has finished.
        if let job = try await job(on: host) {
            return .blockedByBudget(
                message: "\(service.name) stays until the job \(job.name) has ended on \(host.hostName)"
            )
        }
        var staying = [service.id: service]
        for task in try await tasks(on: host.id) where task.service != service.id {
            guard let other = try await read("/services/\(task.service)").map({ SwarmService(json: $0) }),
                other.isReplicated
            else { continue }
            // Before the host is set to `drain`, wait for the other services that can move off the host. Do not wait
            // for services that cannot move: two such services would wait for each other forever.
            if other.labels[TemporaryServiceChange.excludeLabel + host.id] != nil
                || moveStrategy(of: other, task.id) != .stay
            {
                return .blockedByBudget(message: "\(service.name) stays until \(other.name) has left \(host.hostName)")
            }
            // Some services must stay on this host because of their data. Evenkeel ties them to the host with a
            // constraint. That is impossible while an update by a user or another tool is unfinished. In that case,
            // refuse the drain. Otherwise the service would start on another host with an empty volume.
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
            if service.labels[TemporaryServiceChange.pinLabel + host] != nil { return nil }
            return try TemporaryServiceChange.pinning(service.spec, on: host, for: owner)
        }
    }

    /// Removes Evenkeel's temporary placement constraints for one host from all services.
    ///
    /// - Parameter run: the name of a run whose constraints must stay. If nil, the constraints of all runs are removed.
    func revertServices(_ label: String, _ host: String, exceptOf run: String? = nil) async throws {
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

    /// Removes one of Evenkeel's temporary placement constraints from a service, if that is safe now. Does nothing
    /// while new tasks of the service are starting, because a service update could then stop the old tasks.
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
            let spec = try TemporaryServiceChange.reverting(service.spec, label, host)
            isReverted = spec != nil
            return spec
        }
        // Write the same spec once more. Docker keeps the previous spec for `docker service rollback`, and that spec
        // still has Evenkeel's constraint. A user's rollback would otherwise restore the constraint.
        if isReverted { try await changeService(id, timeout: timeout) { $0.spec } }
    }

    private func tasks(
        of service: String,
        _ timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> [SwarmTask] {
        try await list("/tasks", where: ["service": [service]], timeout: timeout).map { SwarmTask(json: $0) }
    }

    /// The timeout for waiting for a service's new task, before Evenkeel updates the service again. While the new task
    /// is starting, an update could stop the old task, which still serves traffic. An update is safe once the new task
    /// is healthy or has failed.
    ///
    /// If the timeout expires, the service is not updated.
    private static let newTaskTimeout: Duration = .seconds(120)
    /// Before Evenkeel updates a service, it waits for the service's starting tasks. Those tasks may belong to the
    /// drain of another host, which may have just begun. In that case, this longer timeout is used instead of
    /// `newTaskTimeout`.
    private static let otherMoveTimeout: Duration = .seconds(600)

    private func waitForNewTasks(of service: String, from host: String) async throws {
        let start = time.now
        while true {
            let tasks = try await tasks(of: service)
            if !TaskReplacementProgress.isUnsafeToUpdate(tasks) { return }
            let isOwn = TaskReplacementProgress(tasks, from: host).isUnsafeToUpdate
            let timeout = isOwn ? Self.newTaskTimeout : Self.otherMoveTimeout
            if time.now.since(start) >= timeout || isHurried.load(ordering: .relaxed) { break }
            try await time.sleep(until: time.now + .milliseconds(250))
        }
        let name = try await read("/services/\(service)").map { SwarmService(json: $0).name } ?? service
        throw ClusterAPIError.denied(
            "\(name) still starts its new task, and the old one serves on: "
                + "look at `docker service ps \(name)`, and repeat this"
        )
    }

    package func cancelWaits() { isHurried.store(true, ordering: .relaxed) }

    package func evictionDelays(on node: String) async throws -> [String] {
        guard let host = try await host(named: node) else { return [] }
        let waiting = try await list("/tasks", where: ["desired-state": ["running"]]).map { SwarmTask(json: $0) }
            .filter { $0.node == nil && !$0.errorMessage.isEmpty }
        var sentences: [String] = []
        for id in Set(try await tasks(on: host.id).map(\.service)).sorted() {
            guard let task = waiting.first(where: { $0.service == id }) else { continue }
            let name = try await read("/services/\(id)").map { SwarmService(json: $0).name } ?? id
            sentences.append("the new task of \(name) finds no place: \(task.errorMessage)")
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
    /// Chooses how one task is moved off its host. A task that fits on no other host gets the strategy `stay`. Such a
    /// task is down during its host's maintenance, as the plan expects.
    ///
    /// - Parameter cluster: the latest snapshot; nil if there is none yet.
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
