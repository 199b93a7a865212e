import BackendAPI

/// Work that has an end. No manager can take it from a host: a drain leaves a job's tasks running, and an update of the service
/// would run the whole job again.
extension SwarmCluster {
    /// Stops the task on its host. The swarm runs it again elsewhere, as it does with one that has failed.
    func stopJob(_ task: SwarmTask, of service: SwarmService, on host: SwarmNode) async throws -> EvictionOutcome {
        guard let engines, !task.container.isEmpty else {
            return .denied(message: "the job \(service.name) has just begun on \(host.hostName)")
        }
        try await requireLease()
        do {
            try await engines.stop(task.container, on: host.hostName, address: host.address)
            return .admitted
        } catch let error as ClusterAPIError {
            return .denied(message: "the job \(service.name) can only be stopped on its host: \(error)")
        }
    }

    /// The job that others wait for, before they go down with the host; nil where none runs there.
    func job(on host: SwarmNode) async throws -> SwarmService? {
        for id in Set(try await tasks(on: host.id).map(\.service)).sorted() {
            guard let service = try await read("/services/\(id)").map({ SwarmService(json: $0) }) else { continue }
            if service.mode == .job { return service }
        }
        return nil
    }
}
