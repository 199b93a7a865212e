import Availability
import Config
import Operations
import PlanModel

extension NonKubernetesOrchestrator {
    /// The phrase that describes a cluster of this orchestrator in an error message.
    fileprivate var clusterPhrase: String {
        switch self {
        case .swarm: "uses Docker Swarm"
        case .compose: "uses Compose"
        case .ecs: "uses ECS"
        }
    }
}

/// A command-line option that the user has passed, and that only some orchestrators support.
struct OrchestratorSpecificOption {
    /// The option's name, as the user types it.
    var name: String
    var systems = SupportedOrchestrators.kubernetes
}

extension ClusterOptions {
    func orchestrator(_ settings: Settings) -> Orchestrator {
        switch nonKubernetesOrchestrator(settings) {
        case nil: .kubernetes
        case .swarm: .swarm
        case .compose: .compose
        case .ecs: .ecs
        }
    }

    private func nonKubernetesOrchestrator(_ settings: Settings) -> NonKubernetesOrchestrator? {
        if swarm(settings) != nil { return .swarm }
        if compose(settings) != nil { return .compose }
        return ecs(settings) == nil ? nil : .ecs
    }

    /// Checks that the cluster's orchestrator supports this kind of plan, such as the replacement of nodes.
    ///
    /// - Throws: `CommandError` if the orchestrator does not support it.
    func requireSupport(for purpose: PlanRequest.PlanKind, _ settings: Settings) throws {
        guard let other = nonKubernetesOrchestrator(settings) else { return }
        switch purpose {
        case .maintenance: return
        case .replace where other == .swarm: return
        case .replace:
            throw CommandError(
                "`plan replace` supports only Kubernetes and Docker Swarm, but this cluster \(other.clusterPhrase); use `evenkeel drain` instead",
                code: .usage
            )
        case .upgrade:
            throw CommandError(
                "`plan upgrade` supports only Kubernetes, but this cluster \(other.clusterPhrase); use `evenkeel plan maintenance` instead",
                code: .usage
            )
        }
    }

    /// Checks that the cluster's orchestrator supports all these command-line options.
    ///
    /// - Throws: `CommandError` if an option would have no effect on this cluster.
    func requireEffect(of options: [OrchestratorSpecificOption], _ settings: Settings) throws {
        guard let other = nonKubernetesOrchestrator(settings),
            let option = options.first(where: { $0.systems.unsupported.contains(other) })
        else { return }
        throw CommandError(
            "\(option.name) applies only to \(option.systems.name), but this cluster \(other.clusterPhrase): remove this option",
            code: .usage
        )
    }

    var systemOptions: [OrchestratorSpecificOption] {
        context == nil ? [] : [OrchestratorSpecificOption(name: "--context", systems: .withKubeconfig)]
    }
}

extension PoweredOffNodeOptions {
    var systemOptions: [OrchestratorSpecificOption] {
        (confirmOff == nil ? [] : [OrchestratorSpecificOption(name: "--powered-off")])
            + (offCheck == nil ? [] : [OrchestratorSpecificOption(name: "--off-check")])
    }
}

extension RunCommand {
    var systemOptions: [OrchestratorSpecificOption] {
        (finishUpgrade ? [OrchestratorSpecificOption(name: "--finish-upgrade")] : [])
            + (rollback ? [OrchestratorSpecificOption(name: "--rollback")] : [])
    }
}
