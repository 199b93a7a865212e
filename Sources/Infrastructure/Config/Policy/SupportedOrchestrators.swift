package enum NonKubernetesOrchestrator: Hashable, CaseIterable, Sendable {
    case swarm
    case compose
    case ecs
}

/// The orchestrators that support a policy option, such as Kubernetes or Docker Swarm. With any other orchestrator,
/// Evenkeel rejects the option instead of silently ignoring it.
package struct SupportedOrchestrators: Sendable {
    /// The names of the supported orchestrators for error messages, such as "Kubernetes and Docker Swarm".
    package var name: String
    package var unsupported: Set<NonKubernetesOrchestrator>

    package static let kubernetes = SupportedOrchestrators(
        name: "Kubernetes",
        unsupported: Set(NonKubernetesOrchestrator.allCases)
    )
    package static let withKubeconfig = SupportedOrchestrators(
        name: "clusters accessed through a kubeconfig",
        unsupported: Set(NonKubernetesOrchestrator.allCases)
    )
    /// The orchestrators that support options about Job pods. Docker Compose and ECS are excluded, because they have
    /// nothing like Jobs.
    static let withJobs = SupportedOrchestrators(name: "Kubernetes and Docker Swarm", unsupported: [.compose, .ecs])
    static let withZones = SupportedOrchestrators(name: "orchestrators that support zones", unsupported: [.compose])
}
