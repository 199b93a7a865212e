import Config
import Planning

extension OtherSystem {
    /// What is said of such a cluster.
    fileprivate var words: String {
        switch self {
        case .swarm: "is a Docker Swarm"
        case .compose: "has Compose hosts"
        case .ecs: "is one of ECS"
        }
    }
}

/// An option that was given, and that only some systems can follow.
struct SystemOption {
    /// As it is typed.
    var name: String
    var systems = Systems.kubernetes
}

extension SiteOptions {
    /// Nil for Kubernetes.
    private func otherSystem(_ settings: SiteSettings) -> OtherSystem? {
        if swarm(settings) != nil { return .swarm }
        if compose(settings) != nil { return .compose }
        return ecs(settings) == nil ? nil : .ecs
    }

    /// - Throws: `CommandFailure` for what this cluster's orchestrator has no word for.
    func requireSystem(for purpose: Campaign.Purpose, _ settings: SiteSettings) throws {
        guard let other = otherSystem(settings) else { return }
        switch purpose {
        case .service: return
        case .replace where other == .swarm: return
        case .replace:
            throw CommandFailure(
                "`plan replace` is for Kubernetes and Docker Swarm, and this cluster \(other.words): use `evenkeel drain`",
                code: .usage
            )
        case .upgrade:
            throw CommandFailure(
                "`plan upgrade` is for Kubernetes, and this cluster \(other.words): use `evenkeel plan maintenance`",
                code: .usage
            )
        }
    }

    /// - Throws: `CommandFailure` for an option that would change nothing on this cluster.
    func requireEffect(of options: [SystemOption], _ settings: SiteSettings) throws {
        guard let other = otherSystem(settings),
            let option = options.first(where: { $0.systems.without.contains(other) })
        else { return }
        throw CommandFailure(
            "\(option.name): is for \(option.systems.name), and this cluster \(other.words): remove this option",
            code: .usage
        )
    }

    var systemOptions: [SystemOption] {
        context == nil ? [] : [SystemOption(name: "--context", systems: .withKubeconfig)]
    }
}

extension OffOptions {
    var systemOptions: [SystemOption] {
        (confirmOff == nil ? [] : [SystemOption(name: "--powered-off")])
            + (offCheck == nil ? [] : [SystemOption(name: "--off-check")])
    }
}

extension RunCommand {
    var systemOptions: [SystemOption] {
        (finishUpgrade ? [SystemOption(name: "--finish-upgrade")] : [])
            + (rollback ? [SystemOption(name: "--rollback")] : [])
    }
}
