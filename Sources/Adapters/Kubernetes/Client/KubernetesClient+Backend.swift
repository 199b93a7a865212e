package import BackendAPI
import Foundation
import Support

/// Kubernetes supports all optional features of a backend.
extension KubernetesClient: ClusterBackend {
    package var orchestratorName: String { "Kubernetes" }
    package var clusterName: String { contextName }

    package var onlyAPIHost: String? { transport.canFailOver ? nil : URL(string: transport.serverName)?.host() }

    package func evictionDelays(on node: String) async throws -> [String] { try await delays(on: node, at: time.now) }

    /// The time until a failed node shows as NotReady. The node controller waits 50 s for a silent kubelet
    /// (`--node-monitor-grace-period`), and checks every 5 s. A kubelet reports a dead container runtime sooner.
    package var notReadyDelay: Duration { .seconds(60) }

    package var probePods: (any ProbePodAPI)? { self }
    package var podNetwork: (any PodNetworkAPI)? { self }
    package var nodeHeartbeats: (any NodeHeartbeatSource)? { self }
    package var runStateStore: (any RunStateStore)? { self }
    package var nodeReplacement: (any NodeReplacementAPI)? { self }
    package var poweredOffNodes: (any PoweredOffNodeAPI)? { self }
    package var pullPods: (any PullPodAPI)? { self }
    package var health: (any ClusterHealthSource)? { self }
    package var snapshotSource: (any SnapshotSource)? { self }
}
