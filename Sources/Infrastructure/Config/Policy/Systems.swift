/// An orchestrator that is not Kubernetes.
package enum OtherSystem: Hashable, CaseIterable, Sendable {
    case swarm
    case compose
    case ecs
}

/// The orchestrators on which an option has an effect. On the others it is refused, so that nobody relies on it.
package struct Systems: Sendable {
    /// Follows "it is for".
    package var name: String
    package var without: Set<OtherSystem>

    package static let kubernetes = Systems(name: "Kubernetes", without: Set(OtherSystem.allCases))
    package static let withKubeconfig = Systems(name: "a kubeconfig", without: Set(OtherSystem.allCases))
    /// The others know nothing that ends by itself.
    static let withJobs = Systems(name: "Kubernetes and Docker Swarm", without: [.compose, .ecs])
    static let withZones = Systems(name: "hosts with zones", without: [.compose])
}
