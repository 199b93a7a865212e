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
            if let request { try await cluster.addFacts(for: request, from: backend) }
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

extension Cluster {
    fileprivate mutating func addFacts(for request: PlanRequest, from backend: any ClusterBackend) async throws {
        let selected = Set(nodes.filter(request.includes).map(\.name))
        if let health = backend.health {
            if request.targetVersion != nil {
                upgradeCheckData.merge(try await health.preUpgradeFacts())
            } else if !request.returnsNodes || !selected.isDisjoint(with: controlPlane.servers.keys) {
                upgradeCheckData.merge(try await health.configuration())
            }
        }
        guard let api = backend.podAdmission else { return }
        let moving = mostAtRisk(of: movingWorkloads(on: selected))
        podAdmission = await tryOrLog { try await api.dryRunNextPods(of: moving) } ?? PodAdmission()
    }

    /// At the usual rate limit, this many take six seconds. A run asks about each workload before its node starts.
    private static let maxDryRuns = 200

    /// Rules often hold for a whole namespace, so each namespace gets its turn, with its smallest workload first.
    private func mostAtRisk(of moving: [WorkloadID: PodID]) -> [WorkloadID: PodID] {
        if moving.count <= Self.maxDryRuns { return moving }
        let ranked = Dictionary(grouping: moving.keys, by: \.namespace).values.flatMap { members in
            members.map { (workloads[$0]?.replicas ?? 1, $0) }.sorted(by: <).enumerated().map {
                ($0.offset, $0.element.1)
            }
        }
        let chosen = Set(ranked.sorted(by: <).prefix(Self.maxDryRuns).map(\.1))
        return moving.filter { chosen.contains($0.key) }
    }
}
