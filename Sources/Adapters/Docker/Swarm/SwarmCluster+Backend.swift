import BackendAPI
import HTTP

extension SwarmCluster: ClusterBackend {
    package var orchestratorName: String { "Docker Swarm" }
    package var clusterName: String { "swarm" }
    /// How long a dead host can still be shown as ready. A manager marks a host as down after three missed heartbeats
    /// of 5 s (`--dispatcher-heartbeat`).
    package var notReadyDelay: Duration { .seconds(20) }

    package func identity() async throws -> String? { try await read("/swarm")?["ID"].text }

    package func isReady() async throws -> Bool {
        try await api.exchange(.GET, "/swarm", timeout: .zero).isSuccess
    }
}
