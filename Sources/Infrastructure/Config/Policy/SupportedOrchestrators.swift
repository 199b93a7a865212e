/// An orchestrator that is not Kubernetes.
package enum NonKubernetesOrchestrator: Hashable, CaseIterable, Sendable {
    case swarm
    case compose
    case ecs
}

/// The orchestrators on which an option has an effect. On the others it is refused, so that nobody relies on it.
package struct SupportedOrchestrators: Sendable {
    /// Follows "it is for".
    package var name: String
    package var unsupported: Set<NonKubernetesOrchestrator>

    package static let kubernetes = SupportedOrchestrators(
        name: "Kubernetes",
        unsupported: Set(NonKubernetesOrchestrator.allCases)
    )
    package static let withKubeconfig = SupportedOrchestrators(
        name: "a kubeconfig",
        unsupported: Set(NonKubernetesOrchestrator.allCases)
    )
    /// The others know nothing that ends by itself.
    static let withJobs = SupportedOrchestrators(name: "Kubernetes and Docker Swarm", unsupported: [.compose, .ecs])
    static let withZones = SupportedOrchestrators(name: "hosts with zones", unsupported: [.compose])
}
