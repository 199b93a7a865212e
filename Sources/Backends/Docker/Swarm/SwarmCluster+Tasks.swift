package import BackendAPI
package import ClusterModel
import Support
import Synchronization

/// Letting tasks leave a host.
extension SwarmCluster {
    /// All tasks of the service leave the host with this one, one after another, each by its service's own way.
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
        // An active host would reject them all in the same moment.
        guard host.availability != .active, !host.isAboutToReopen else {
            return .denied(message: "\(host.hostName) is not paused")
        }
        // The host may be somebody else's, and what is lent for it is not.
        let owner = holdingRun ?? host.labels[SwarmNode.ownerLabel] ?? "evenkeel"
        if service.mode == .job { return try await stopJob(task, of: service, on: host) }
        if let denial = service.denialDuringUpdate { return denial }
        var strategy = moveStrategy(of: service, uid)
        if strategy == .stay {
            // Another host may have come back since the swarm was seen last. Then this service, or others here, can move there.
            let present = SwarmSnapshotBuilder(try await state()).cluster()
            lastSnapshot.withLock { $0 = present }
            strategy = self.moveStrategy(of: service, uid)
        }
        do {
            if strategy == .stay { return try await stop(service, with: host, for: owner) }
            if strategy == .startFirst, try await isLeavingAnotherHost(service, than: host.id, for: owner) {
                return .budgetSpent(message: "\(service.name) stays until its new tasks elsewhere run")
            }
            try await move(service, off: host.id, for: owner, by: strategy)
            return .admitted
        } catch ClusterAPIError.unexpected(let message) {
            return .denied(message: message)
        }
    }

    /// A swarm counts no budgets that this could pass.
    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome { try await evict(pod: pod, uid: uid) }

    private func moveStrategy(of service: SwarmService, _ task: String) -> TaskMoveStrategy {
        TaskMoveStrategy(of: service, task: task, in: lastSnapshot.withLock { $0 })
    }

    /// Whether tasks of the service start at present, as another host leaves too: a write now might stop those that serve.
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

    /// So long it may take until the new tasks of a service that was sent away can be seen.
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
        // What runs there already would be sent away, too.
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

    /// Stops all that is left on the host, once nothing is left there that can move or will end.
    private func stop(_ service: SwarmService, with host: SwarmNode, for owner: String) async throws -> EvictionOutcome
    {
        // Nobody is without the service while a job takes its time.
        if let job = try await job(on: host) {
            return .budgetSpent(
                message: "\(service.name) stays until the job \(job.name) has ended on \(host.hostName)"
            )
        }
        var staying = [service.id: service]
        for task in try await tasks(on: host.id) where task.service != service.id {
            guard let other = try await read("/services/\(task.service)").map({ SwarmService(json: $0) }),
                other.isReplicated
            else { continue }
            // Two that fit nowhere else would wait for each other.
            if other.labels[TemporaryServiceChange.excludeLabel + host.id] != nil
                || moveStrategy(of: other, task.id) != .stay
            {
                return .budgetSpent(message: "\(service.name) stays until \(other.name) has left \(host.hostName)")
            }
            // It cannot be bound to the host now, and would start elsewhere with an empty volume.
            if TaskMoveStrategy(of: other) == .stay, let denial = other.denialDuringUpdate { return denial }
            staying[other.id] = other
        }
        // All of them before the host stops them: elsewhere they would start with empty volumes.
        for one in staying.values { try await pin(one, on: host.id, for: owner) }
        try await changeHost(host.id) {
            $0.availability == .pause ? $0.spec(.drain, owner: $0.labels[SwarmNode.ownerLabel]) : nil
        }
        return .admitted
    }

    /// The task of a service with data on the host starts again there, and nowhere else.
    private func pin(_ service: SwarmService, on host: String, for owner: String) async throws {
        guard case .replicated(1) = service.mode, TaskMoveStrategy(of: service) == .stay else { return }
        try await changeService(service.id) { service in
            if service.labels[TemporaryServiceChange.pinLabel + host] != nil { return nil }
            return try TemporaryServiceChange.pinning(service.spec, on: host, for: owner)
        }
    }

    /// Takes back what services were lent for a host.
    ///
    /// - Parameter run: whose loans stay; nil for nobody's.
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

    /// The same for a look that cannot wait: while new tasks are on their way, nothing is done.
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
        // Else a rollback by its people would bring our constraint back: the engine remembers the spec before the last write.
        if isReverted { try await changeService(id, timeout: timeout) { $0.spec } }
    }

    private func tasks(
        of service: String,
        _ timeout: Duration = SwarmManagerClient.defaultTimeout
    ) async throws -> [SwarmTask] {
        try await list("/tasks", where: ["service": [service]], timeout: timeout).map { SwarmTask(json: $0) }
    }

    /// So long a task may take until it is healthy or has failed; in the pause after a failure nothing is at risk.
    /// Afterwards nothing is written: the engine might stop the task that serves.
    private static let newTaskTimeout: Duration = .seconds(120)
    /// The same for tasks that leave another host at present, and have just begun to.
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

    /// Why none of its tasks may leave while somebody updates it; nil at any other time.
    fileprivate var denialDuringUpdate: EvictionOutcome? {
        blockingUpdate.map { EvictionOutcome.denied(message: $0.words) }
    }
}

extension TaskMoveStrategy {
    /// A task without another place goes down with its host, as the plan has said.
    ///
    /// - Parameter cluster: as it was seen last; nil where nobody has looked.
    init(of service: SwarmService, task: String, in cluster: Cluster?) {
        self.init(of: service)
        guard self != .stay, let cluster, let pod = cluster.pods.first(where: { $0.uid == task }) else { return }
        if !cluster.fitsOnAnotherNode(for: pod) { self = .stay }
    }
}

extension Cluster {
    /// Whether a node that is open has room for the pod now, by all but soft rules.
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
