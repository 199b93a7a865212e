import ArgumentParser
import Availability
import BackendAPI
import ClusterModel
import Config
import Kubernetes
import NodeAPI
import NodeAccess
import Operations

/// Reaches the cluster that the options of the command line name.
struct CommandLineClusterAccess: ClusterAccess {
    enum Caller: Equatable {
        case user
        case service
        /// The site's rules for orders limit what its playbooks upload.
        case agent(stateFolder: String)
    }

    let options: ClusterOptions
    var caller = Caller.user
    /// Nil for a command without these options.
    var sudo: SudoOptions?

    var settingsPath: String? { options.config }
    var parseComponentConfig: ComponentConfigParsing { { ComponentConfigParser.arguments(in: $0, on: $1, source: $2) } }

    func withBackend<Value>(
        _ settings: Settings,
        _ body: (any ClusterBackend) async throws -> Value
    ) async throws -> Value {
        try await options.withBackend(settings, body)
    }

    func readSnapshots(_ paths: [String], _ settings: Settings) throws -> Cluster {
        var cluster = try Cluster(snapshots: paths, startFirst: settings.policy.startFirst)
        cluster.sharedServices.hasLoadBalancer = settings.balancesKubernetesNodes
        return cluster
    }

    func ssh(_ settings: Settings) throws -> SSHAccessResolver {
        var resolver = try SSHAccessResolver(settings, options, mayPrompt: caller == .user)
        if case .agent(let folder) = caller {
            resolver.uploadRules = OrderUploadRules(settings, file: settingsFileName, state: folder)
        }
        return resolver
    }

    func loadBalancerSettings(_ settings: Settings) -> LoadBalancerSettings? {
        let orchestrator = options.orchestrator(settings)
        let isUsed = orchestrator == .compose || orchestrator == .kubernetes && settings.balancesKubernetesNodes
        return isUsed ? settings.loadBalancer : nil
    }

    func sudoPassword(_ settings: Settings) throws -> String? {
        try (sudo ?? SudoOptions.parse([])).password(orFrom: settings.ssh.sudoPasswordFile)
    }
}

extension ClusterOptions {
    var clusterAccess: CommandLineClusterAccess { CommandLineClusterAccess(options: self) }
    var settingsFileName: String { clusterAccess.settingsFileName }
}
