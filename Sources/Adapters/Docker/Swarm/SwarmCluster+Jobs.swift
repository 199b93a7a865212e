import BackendAPI
import ClusterModel

/// Handles Swarm jobs. A manager cannot move a job's task: a drain leaves it running, and a service update reruns the
/// whole job.
extension SwarmCluster {
    /// Stops the task's container on its host. The swarm then reruns the task elsewhere, as after a failure.
    func stopJob(_ task: SwarmTask, of service: SwarmService, on host: SwarmNode) async throws -> EvictionOutcome {
        guard let containerStopper, !task.containerID.isEmpty else {
            return .denied(
                message: "the job \(service.name) is still starting on \(host.hostName) and cannot be stopped yet"
            )
        }
        try await requireLease()
        do {
            try await containerStopper.stop(task.containerID, on: host.hostName, address: host.address)
            return .admitted
        } catch let error as ClusterAPIError {
            return .denied(message: "the job \(service.name) could not be stopped (\(error))")
        }
    }

    /// Returns a Swarm job that still has a task on the host, or nil if there is no such job. The job must finish
    /// before the host's other tasks are stopped.
    func job(on host: SwarmNode) async throws -> SwarmService? {
        for id in Set(try await tasks(on: host.id).map(\.service)).sorted() {
            guard let service = try await read("/services/\(id)").map({ SwarmService(json: $0) }) else { continue }
            if service.mode == .job { return service }
        }
        return nil
    }
}
