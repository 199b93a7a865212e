import DockerEngine
import HTTP
import Ports

extension SwarmCluster: Backend {
    package var system: String { "Docker Swarm" }
    package var clusterName: String { "swarm" }

    package func identity() async throws -> String? { try await read("/swarm")?["ID"].text }

    package func isReady() async throws -> Bool {
        try await api.exchange(.GET, "/swarm", patience: .zero).isSuccess
    }
}
