package enum NonKubernetesOrchestrator: Hashable, CaseIterable, Sendable {
    case swarm
    case compose
    case ecs
}

/// The orchestrators on which an option has an effect. On the others, the option is rejected instead of silently
/// ignored.
package struct SupportedOrchestrators: Sendable {
    /// The text that follows "it is for" in the error message.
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
    /// For options about Job pods. Docker Compose and ECS are excluded, because they have no workloads like Jobs.
    static let withJobs = SupportedOrchestrators(name: "Kubernetes and Docker Swarm", unsupported: [.compose, .ecs])
    static let withZones = SupportedOrchestrators(name: "hosts with zones", unsupported: [.compose])
}
