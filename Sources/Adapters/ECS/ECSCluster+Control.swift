package import BackendAPI
package import ClusterModel
import Support
import Synchronization

extension ECSCluster: ClusterBackend {
    package var orchestratorName: String { "AWS ECS" }
    package var comparesConnections: Bool { false }
    package var clusterName: String { name.split(separator: "/").last.map(String.init) ?? name }
    /// How long a host might still appear Ready after its ECS agent has stopped. Evenkeel reads `agentConnected` every
    /// 5 s. AWS does not document how long ECS takes to notice a lost agent.
    package var notReadyDelay: Duration { .seconds(10) }

    package var cordonUnsupportedReason: String? {
        "ECS cannot cordon a host without draining it: use `evenkeel drain` instead"
    }

    package func identity() async throws -> String? { try await describe().clusterArn }
    package func isReady() async throws -> Bool { try await describe().status == "ACTIVE" }

    // MARK: Watching

    package func snapshot() async throws -> Cluster { ECSSnapshotBuilder(state: try await state()).cluster() }

    /// Polls the cluster, because ECS delivers its events only to queues inside AWS.
    package func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
        let polling = ClusterPoller(every: .seconds(5), time: time)
        return AsyncThrowingStream { try await polling.nextEvent { try await self.snapshot() } }
    }

    // MARK: Draining and uncordoning

    package func cordon(node: String, owner: String) async throws -> CordonOutcome {
        guard let host = try await instance(node) else { return .gone }
        if host.owner != owner, host.isDraining || host.owner != nil { return .cordonedByOther(owner: host.owner) }
        _ = hostsBeingUncordoned.withLock { $0.remove(node) }
        if host.owner == owner { return .alreadyOurs }
        try await requireLease()
        try await setOwner(owner, on: host)
        return .cordoned
    }

    package func uncordon(node: String, cordonedBy owner: String?) async throws -> UncordonOutcome {
        guard let host = try await instance(node), host.isDraining || host.owner != nil else { return .nothingToDo }
        if host.owner != owner { return .cordonedByOther(owner: host.owner) }
        try await requireLease()
        // Record the uncordon first. Otherwise a concurrent eviction could set this host to DRAINING again.
        _ = hostsBeingUncordoned.withLock { $0.insert(node) }
        if host.isDraining { try await setStatus("ACTIVE", on: [host]) }
        // Remove the `evenkeel.cordoned-by` attribute only after the host is ACTIVE again. If Evenkeel is killed while
        // the host is still DRAINING, the attribute shows which run cordoned the host.
        if host.owner != nil { try await setOwner(nil, on: host) }
        return .uncordoned
    }

    /// Sets the task's host to DRAINING. ECS then moves the tasks of services by itself.
    package func evict(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let task = try await tasks([uid]).first, !task.isStopped else { return .gone }
        if task.isStopping { return .admitted }
        let hosts = try await instances()
        guard let host = hosts.first(where: { $0.containerInstanceArn == task.containerInstanceArn }),
            host.isDraining || host.owner != nil
        else { return .denied(message: "the instance that runs \(pod.name) has not been cordoned or set to DRAINING") }
        try await drain(hosts.filter { $0.name == host.name || isCordonedByCurrentRun($0) })
        if task.service == nil {
            return .denied(message: "\(pod.name) is a standalone task, so ECS leaves it running until it exits")
        }
        return .admitted
    }

    /// Stops a task. Used for standalone tasks, which belong to no ECS service and are not restarted.
    package func delete(pod: PodID, uid: String) async throws -> EvictionOutcome {
        guard let task = try await tasks([uid]).first, !task.isStopped else { return .gone }
        if task.isStopping { return .admitted }
        try await requireLease()
        try await api.perform(
            "StopTask",
            request { ($0.task, $0.reason) = (uid, "evenkeel: its host is in maintenance") }
        )
        return .admitted
    }

    /// Drains the host and waits until it is empty. ECS stops daemon tasks last.
    package func closeForMaintenance(node: String, owner: String) async throws {
        guard let host = try await instance(node), host.owner == owner else { return }
        try await drain([host])
        let end = time.now + .seconds(120)
        while time.now < end, try await !liveTasks(on: host.containerInstanceArn).isEmpty {
            try await time.sleep(until: time.now + .seconds(5))
        }
    }

    /// Explains a slow drain: returns the recent ECS service events that contain the word "unable".
    package func evictionDelays(on node: String) async throws -> [String] {
        guard let host = try await instance(node) else { return [] }
        let names = Set(try await liveTasks(on: host.containerInstanceArn).compactMap(\.service)).sorted()
        let since = Double(time.now.milliseconds) / 1000 - 900
        return try await services(names).compactMap { service in
            let problem = service.events?.first { event in
                (event.createdAt ?? 0) > since && event.message.contains("unable")
            }
            return problem.map { "\(service.serviceName): \($0.message)" }
        }
    }

    // MARK: Hosts

    private func instance(_ name: String) async throws -> ContainerInstance? {
        try await instances().first { $0.name == name }
    }

    /// True if the current run has cordoned this host, even before a resume. The run sets all its cordoned hosts to
    /// DRAINING together.
    private func isCordonedByCurrentRun(_ host: ContainerInstance) -> Bool {
        guard let owner = host.owner, let holder = lease.writeGuard.holder else { return false }
        let isOurs = holder == owner || holder.hasPrefix("\(owner) ")
        return isOurs && !hostsBeingUncordoned.withLock { $0.contains(host.name) }
    }

    private func drain(_ hosts: [ContainerInstance]) async throws {
        let open = hosts.filter { $0.status == "ACTIVE" }
        if open.isEmpty { return }
        try await requireLease()
        for start in stride(from: 0, to: open.count, by: 10) {
            try await setStatus("DRAINING", on: Array(open[start..<min(start + 10, open.count)]))
        }
    }

    /// Sets the ECS status of the hosts, such as `ACTIVE` or `DRAINING`.
    ///
    /// - Parameter hosts: at most ten hosts.
    private func setStatus(_ status: String, on hosts: [ContainerInstance]) async throws {
        struct Response: Decodable { var failures: [ECSFailure]? }
        let request = request { ($0.containerInstances, $0.status) = (hosts.map(\.containerInstanceArn), status) }
        let response: Response = try await api.call("UpdateContainerInstancesState", request)
        // Ignore a missing host: the next poll reports that it is gone.
        guard let failure = response.failures?.first(where: { !$0.isMissing }) else { return }
        throw ClusterAPIError.unexpected("AWS failed to set a host to \(status): \(failure.text)")
    }

    /// Records in the host's `evenkeel.cordoned-by` attribute who has cordoned the host.
    ///
    /// - Parameter owner: the run or user that has cordoned the host. Nil removes the attribute.
    private func setOwner(_ owner: String?, on host: ContainerInstance) async throws {
        // The attribute names its host by the full ARN, so the ECS request needs no `targetType`.
        let attribute = ECSAttribute(
            name: ContainerInstance.ownerAttribute,
            value: owner,
            targetId: host.containerInstanceArn
        )
        try await api.perform(
            owner == nil ? "DeleteAttributes" : "PutAttributes",
            request { $0.attributes = [attribute] }
        )
    }
}
