import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import Kubernetes
import NodeAccess
import Support
import Synchronization

/// Makes backends: the one place that knows which orchestrators there are.
extension ClusterOptions {
    /// The cluster's API, by the way that the command line or the settings name.
    ///
    /// - Parameters:
    ///   - access: how nodes are reached where the API is reached through one; nil for what the options and the settings say.
    ///   - sudoPassword: nil for the one that the settings name, if they do.
    ///   - serverWait: nil unless the command continues a run.
    func backend(
        _ settings: Settings,
        access: SSHAccessResolver? = nil,
        sudoPassword: String? = nil,
        serverWait: APIServerWait? = nil
    ) async throws -> any ClusterBackend {
        let isConnecting = AtomicFlag()
        defer { isConnecting.lower() }
        // Later on a run is at work on these machines, and tells what it does.
        let note: @Sendable (String) -> Void = { reason in
            if isConnecting.isRaised { Console.printNote("note: \(reason); trying another route") }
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
            startsFirst: settings.policy.startFirst,
            serverWait: serverWait,
            onFailover: note
        )
    }

    /// The name under which the cluster's runs are recorded; nil if only a connection can tell it.
    func localClusterName(_ settings: Settings) -> String? {
        if let name = settings.cluster { return name }
        guard swarm(settings) == nil, compose(settings) == nil, ecs(settings) == nil else { return nil }
        if kubeconfig == nil, !settings.kubernetes.via.isEmpty { return context ?? settings.kubernetes.context }
        // The connection reports a kubeconfig that cannot be read.
        return tryOrLog { try localKubeconfig(settings).config.context }
    }

    /// Does `body` with a backend, which is closed afterwards.
    func withBackend<Value>(
        _ settings: Settings,
        access: SSHAccessResolver? = nil,
        sudoPassword: String? = nil,
        serverWait: APIServerWait? = nil,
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

    private func localKubeconfig(_ settings: Settings) throws -> (config: Kubeconfig, path: String) {
        let environment = ProcessInfo.processInfo.environment["KUBECONFIG"]
        // With `via` that key is a file on a node.
        let own = settings.kubernetes.via.isEmpty ? settings.kubernetes.kubeconfig : nil
        let path = kubeconfig ?? own ?? environment ?? HomeFolder.path + "/.kube/config"
        let config =
            try inCluster(unless: path) ?? Kubeconfig.load(path: path, context: context ?? settings.kubernetes.context)
        return (config, path)
    }

    private func directRoutes(_ settings: Settings) throws -> [any APIRoute] {
        let (loaded, path) = try localKubeconfig(settings)
        var config = loaded
        if config.skipsVerification {
            Console.printNote(
                "warning: \(path) skips the verification of \(config.server): another server could impersonate it"
            )
        }
        if config.proxy == nil, let server = URL(string: config.server) {
            config.proxy = HTTPProxyResolver.proxyURL(for: server, in: ProcessInfo.processInfo.environment)
        }
        return config.routes(to: settings.kubernetes.endpoints)
    }

    /// In a pod, and only where nobody has named a kubeconfig and the standard one is not there.
    private func inCluster(unless path: String) throws -> Kubeconfig? {
        guard kubeconfig == nil, !FileManager.default.fileExists(atPath: path) else { return nil }
        return try Kubeconfig.inCluster(environment: ProcessInfo.processInfo.environment)
    }

    private func routes(
        through settings: Settings,
        access: SSHAccessResolver?,
        sudoPassword: String?
    ) async throws -> [any APIRoute] {
        var access = try access ?? SSHAccessResolver(settings, self)
        let targets = try settings.kubernetes.via.map { try access.gateway($0) }
        var options = try await access.options()
        options.usesSudo = settings.ssh.become == .sudo
        options.sudoPassword = try sudoPassword ?? SudoOptions.parse([]).password(orFrom: settings.ssh.sudoPasswordFile)
        return targets.map { target in
            SSHTunnelAPIRoute(
                target,
                file: settings.kubernetes.kubeconfig,
                context: context ?? settings.kubernetes.context,
                options
            )
        }
    }
}

/// Reads snapshots of any form, to save them as one file.
func portableSnapshot(of paths: [String]) throws -> any PortableSnapshot { try SnapshotReader.take(from: paths) }

extension Cluster {
    /// Reads snapshots of any form, as one picture.
    ///
    /// - Parameter startsFirst: single pods start elsewhere before they end here, as the policy may have it.
    init(snapshots paths: [String], startsFirst: Bool) throws {
        self = try SnapshotReader.read(paths: paths, startsFirst: startsFirst)
    }
}

/// True until it is lowered.
private final class AtomicFlag: Sendable {
    private let raised = Atomic<Bool>(true)

    var isRaised: Bool { raised.load(ordering: .relaxed) }

    func lower() { raised.store(false, ordering: .relaxed) }
}

extension ClusterBackend {
    /// Only Kubernetes is reached with a client certificate; nil for none.
    func clientCertificateExpiry() async throws -> Instant? {
        try await (self as? KubernetesClient)?.clientCertificateExpiry()
    }
}
