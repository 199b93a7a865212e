import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Planning
import Storage
import Support

/// Command-line options that read the cluster from snapshot files instead of the live API.
struct SnapshotInputOptions: ParsableArguments {
    @Option(
        name: .customLong("snapshot"),
        help:
            "A snapshot in place of the live API: a file or folder of `kubectl get … -o json`, or - for standard input. May be given several times."
    )
    var cluster: [String] = []

    @Option(
        help: ArgumentHelp(
            "The API server's version, if the snapshot does not contain it, as with a managed control plane.",
            valueName: "version"
        )
    )
    var serverVersion: String?

    /// Returns the cluster, and its name if known.
    ///
    /// - Parameter request: what is planned. It decides what else the live cluster is asked.
    func read(
        _ settings: Settings,
        at clusterOptions: ClusterOptions,
        for request: PlanRequest? = nil
    ) async throws -> (cluster: Cluster, name: ClusterIdentity?) {
        let stated = try statedVersion()
        if !cluster.isEmpty {
            var loaded = try Cluster(snapshots: cluster, startsFirst: settings.policy.startFirst)
            loaded.serverVersion = stated ?? loaded.serverVersion
            loaded.sharedServices.hasLoadBalancer = settings.balancesKubernetesNodes
            await loaded.findOwnersWithHealthCheck(settings, through: nil)
            return (loaded, settings.cluster.map { ClusterIdentity($0) })
        }
        return try await clusterOptions.withBackend(settings) { backend in
            var cluster = try await backend.snapshot()
            if let request, request.targetVersion != nil || !request.returnsNodes,
                let found = try await backend.health?.preUpgradeFacts()
            {
                cluster.upgradeCheckData.merge(found)
            }
            if let request, let health = backend.health {
                let nodes = Set(cluster.nodes.filter(request.includes).map(\.name))
                let moving = Set(
                    cluster.pods.lazy.filter { $0.isEvictable && nodes.contains($0.node ?? "") }.compactMap(\.workload)
                )
                // Without the right to create pods, Evenkeel's own copies of the admission rules decide alone.
                cluster.refusedPodTemplates =
                    await tryOrLog { try await health.dryRunPodTemplates(of: moving) }?.rejectionReasons ?? [:]
            }
            await cluster.findOwnersWithHealthCheck(settings, through: backend.ownerHealth)
            return (cluster, await ClusterIdentity(of: backend, settings))
        }
    }

    func statedVersion() throws -> Version? {
        guard let serverVersion else { return nil }
        func refuse(_ why: String) -> CommandError {
            CommandError("--server-version \(serverVersion): \(why)", code: .usage)
        }
        if cluster.isEmpty {
            throw refuse("the API server reports its own version: remove this option, or add --snapshot")
        }
        guard let version = Version(serverVersion) else { throw refuse("is not a version: write it as 1.31.3") }
        return version
    }
}

extension ClusterOptions {
    /// For use in messages.
    var settingsFileName: String { config ?? "evenkeel.yaml" }
}
