import Config
import Planning

extension NonKubernetesOrchestrator {
    /// What is said of such a cluster.
    fileprivate var clusterPhrase: String {
        switch self {
        case .swarm: "is a Docker Swarm"
        case .compose: "has Compose hosts"
        case .ecs: "is one of ECS"
        }
    }
}

/// An option that was given, and that only some systems can follow.
struct OrchestratorSpecificOption {
    /// As it is typed.
    var name: String
    var systems = SupportedOrchestrators.kubernetes
}

extension ClusterOptions {
    /// Nil for Kubernetes.
    private func otherSystem(_ settings: Settings) -> NonKubernetesOrchestrator? {
        if swarm(settings) != nil { return .swarm }
        if compose(settings) != nil { return .compose }
        return ecs(settings) == nil ? nil : .ecs
    }

    /// - Throws: `CommandFailure` for what this cluster's orchestrator has no word for.
    func requireSupport(for purpose: PlanRequest.PlanKind, _ settings: Settings) throws {
        guard let other = otherSystem(settings) else { return }
        switch purpose {
        case .maintenance: return
        case .replace where other == .swarm: return
        case .replace:
            throw CommandError(
                "`plan replace` is for Kubernetes and Docker Swarm, and this cluster \(other.clusterPhrase): use `evenkeel drain`",
                code: .usage
            )
        case .upgrade:
            throw CommandError(
                "`plan upgrade` is for Kubernetes, and this cluster \(other.clusterPhrase): use `evenkeel plan maintenance`",
                code: .usage
            )
        }
    }

    /// - Throws: `CommandFailure` for an option that would change nothing on this cluster.
    func requireEffect(of options: [OrchestratorSpecificOption], _ settings: Settings) throws {
        guard let other = otherSystem(settings),
            let option = options.first(where: { $0.systems.unsupported.contains(other) })
        else { return }
        throw CommandError(
            "\(option.name): is for \(option.systems.name), and this cluster \(other.clusterPhrase): remove this option",
            code: .usage
        )
    }

    var systemOptions: [OrchestratorSpecificOption] {
        context == nil ? [] : [OrchestratorSpecificOption(name: "--context", systems: .withKubeconfig)]
    }
}

extension PoweredOffOptions {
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
