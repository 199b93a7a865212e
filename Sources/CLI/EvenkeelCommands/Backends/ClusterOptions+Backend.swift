import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import Kubernetes
import NodeAccess
import Support
import Synchronization

/// Creates the backend for the cluster's orchestrator. This is the only code that depends on all orchestrators:
/// Kubernetes, Swarm, Compose and ECS.
extension ClusterOptions {
    /// Connects to the cluster's API, as the command line or the settings specify.
    ///
    /// - Parameters:
    ///   - access: if nil, SSH access comes from the options and settings.
    ///   - sudoPassword: if nil, the password file from the settings is used.
    ///   - serverWait: waits for an unreachable API server. Set only when a run is resumed.
    func backend(
        _ settings: Settings,
        access: SSHAccessResolver? = nil,
        sudoPassword: String? = nil,
        serverWait: APIServerWaiter? = nil
    ) async throws -> any ClusterBackend {
        let backend = try await connect(settings, access: access, sudoPassword: sudoPassword, serverWait: serverWait)
        do { try await requireNamedCluster(backend, settings) } catch {
            await tryOrLog { try await backend.shutdown() }
            throw error
        }
        return backend
    }

    private func connect(
        _ settings: Settings,
        access: SSHAccessResolver?,
        sudoPassword: String?,
        serverWait: APIServerWaiter?
    ) async throws -> any ClusterBackend {
        let isConnecting = AtomicFlag()
        defer { isConnecting.lower() }
        // Report a switch to another route only during the first connection. Later notes would disturb the progress
        // output.
        let note: @Sendable (String) -> Void = { reason in
            if isConnecting.isRaised { Console.printNote("note: \(reason); trying another route to the API server") }
        }
        if let swarm = swarm(settings) {
            return try await connect(swarm, settings, access: access, passedOver: note)
        }
        if let compose = compose(settings) { return try await connect(compose, settings, access: access) }
        if let ecs = ecs(settings) { return try await connect(ecs, settings) }
        let routes =
            kubeconfig == nil && !settings.kubernetes.via.isEmpty
            ? try await routes(through: settings, access: access, sudoPassword: sudoPassword)
            : try directRoutes(settings)
        return try await KubernetesClient.connect(
            by: routes,
            userAgent: "evenkeel",
            time: MonotonicWallClock(),
            rate: RequestRateLimit(
                perSecond: settings.kubernetes.requestsPerSecond,
                burst: settings.kubernetes.burst
            ),
            startFirst: settings.policy.startFirst,
            balancer: settings.balancesKubernetesNodes ? try await loadBalancer(settings, access: access) : nil,
            serverWait: serverWait,
            onFailover: note
        )
    }

    /// Returns the cluster name that Evenkeel uses in its records of runs. Nil if finding the name would need a
    /// connection to the cluster.
    func localClusterName(_ settings: Settings) -> String? {
        if let name = settings.cluster { return name }
        guard swarm(settings) == nil, compose(settings) == nil, ecs(settings) == nil else { return nil }
        if kubeconfig == nil, !settings.kubernetes.via.isEmpty { return context ?? settings.kubernetes.context }
        // Ignore an unreadable kubeconfig here. The connection attempt reports it.
        return tryOrLog { try localKubeconfig(settings).config.context }
    }

    /// Runs `body` with a backend, and closes the backend afterwards.
    func withBackend<Value>(
        _ settings: Settings,
        access: SSHAccessResolver? = nil,
        sudoPassword: String? = nil,
        serverWait: APIServerWaiter? = nil,
        _ body: (any ClusterBackend) async throws -> Value
    ) async throws -> Value {
        let backend = try await serverWait.retrying {
            try await self.backend(settings, access: access, sudoPassword: sudoPassword, serverWait: serverWait)
        }
        do {
            let value = try await body(backend)
            try await backend.shutdown()
            return value
        } catch {
            await tryOrLog { try await backend.shutdown() }
            throw error
        }
    }

    /// The local kubeconfig that the options, the settings or `$KUBECONFIG` name. Nil if the default file applies.
    func namedKubeconfig(_ settings: Settings) -> String? {
        let environment = ProcessInfo.processInfo.environment["KUBECONFIG"]
        // With `kubernetes.via` (SSH), `kubernetes.kubeconfig` names a file on the node, not a local file.
        let own = settings.kubernetes.via.isEmpty ? settings.kubernetes.kubeconfig : nil
        return kubeconfig ?? own ?? environment
    }

    private func localKubeconfig(_ settings: Settings) throws -> (config: Kubeconfig, path: String) {
        let path = namedKubeconfig(settings) ?? HomeFolder.path + "/.kube/config"
        let config =
            try inCluster(unless: path) ?? Kubeconfig.load(path: path, context: context ?? settings.kubernetes.context)
        return (config, path)
    }

    private func directRoutes(_ settings: Settings) throws -> [any APIServerRoute] {
        let (loaded, path) = try localKubeconfig(settings)
        var config = loaded
        if config.skipsVerification {
            Console.printNote(
                """
                warning: \(path) disables TLS verification for \(config.server), so the server's identity is not \
                checked
                """
            )
        }
        if config.proxy == nil, let server = URL(string: config.server) {
            config.proxy = HTTPProxyResolver.proxyURL(for: server, in: ProcessInfo.processInfo.environment)
        }
        return config.routes(to: settings.kubernetes.endpoints)
    }

    /// Returns the in-cluster configuration if Evenkeel runs in a pod. Nil if the user has passed `--kubeconfig`, or if
    /// a file exists at `path`.
    private func inCluster(unless path: String) throws -> Kubeconfig? {
        guard kubeconfig == nil, !FileManager.default.fileExists(atPath: path) else { return nil }
        return try Kubeconfig.inCluster(environment: ProcessInfo.processInfo.environment)
    }

    private func routes(
        through settings: Settings,
        access: SSHAccessResolver?,
        sudoPassword: String?
    ) async throws -> [any APIServerRoute] {
        var access = try access ?? SSHAccessResolver(settings, self)
        let targets = try settings.kubernetes.via.map { try access.gateway($0) }
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        options.sudoPassword = try sudoPassword ?? SudoOptions.parse([]).password(orFrom: settings.ssh.sudoPasswordFile)
        return targets.map { target in
            APIServerRouteOverSSH(
                target,
                file: settings.kubernetes.kubeconfig,
                context: context ?? settings.kubernetes.context,
                options
            )
        }
    }
}

extension Settings {
    /// False if there is no load balancer, or if it belongs to the hosts of another orchestrator in the same file.
    var balancesKubernetesNodes: Bool {
        loadBalancer != nil && !compose.isConfigured && !swarm.isConfigured && !ecs.isConfigured
    }
}

/// Reads snapshots in any format, so that they can be saved as one file.
func portableSnapshot(of paths: [String]) throws -> any ExportableClusterSnapshot {
    try SnapshotReader.takeSnapshot(from: paths)
}

extension Cluster {
    /// Reads snapshots in any format and merges them into one cluster.
    init(snapshots paths: [String], startFirst: StartFirstMode) throws {
        self = try SnapshotReader.read(paths: paths, startFirst: startFirst)
    }
}

/// A thread-safe flag that is true until `lower()` is called.
private final class AtomicFlag: Sendable {
    private let raised = Atomic<Bool>(true)

    var isRaised: Bool { raised.load(ordering: .relaxed) }

    func lower() { raised.store(false, ordering: .relaxed) }
}

extension ClusterBackend {
    /// Returns when the client certificate expires. Nil if there is none: only the Kubernetes backend uses one.
    func clientCertificateExpiry() async throws -> Instant? {
        try await (self as? KubernetesClient)?.clientCertificateExpiry()
    }
}
