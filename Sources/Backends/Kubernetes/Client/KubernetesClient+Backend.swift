package import BackendAPI
import Support

/// Kubernetes has every part of a backend.
extension KubernetesClient: Backend {
    package var system: String { "Kubernetes" }
    package var clusterName: String { context }

    package func delays(on node: String) async throws -> [String] { try await delays(on: node, at: time.now) }

    /// The node controller waits 50 s for a silent kubelet (`--node-monitor-grace-period`), and looks every 5 s. A kubelet
    /// reports a dead container runtime sooner.
    package var notReadyDelay: Duration { .seconds(60) }

    package var probePods: (any ProbePodControl)? { self }
    package var store: (any CampaignStore)? { self }
    package var register: (any NodeRegister)? { self }
    package var offNodes: (any OffNodeControl)? { self }
    package var images: (any ImageSource)? { self }
    package var health: (any HealthSource)? { self }
    package var snapshots: (any SnapshotSource)? { self }
}
