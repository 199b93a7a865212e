import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Storage

/// Where the picture of the cluster comes from: files, or the API.
struct SnapshotOptions: ParsableArguments {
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

    /// The cluster, and the name that its runs are recorded under; nil where files do not tell it.
    ///
    /// - Parameter forUpgrade: whether the API is also asked for what only an upgrade meets.
    func read(
        _ settings: Settings,
        at site: ClusterOptions,
        forUpgrade: Bool = false
    ) async throws -> (cluster: Cluster, name: ClusterName?) {
        let stated = try statedVersion()
        if !cluster.isEmpty {
            var loaded = try Cluster(snapshots: cluster, startsFirst: settings.policy.startFirst)
            loaded.serverVersion = stated ?? loaded.serverVersion
            return (loaded, settings.cluster.map { ClusterName($0) })
        }
        return try await site.withBackend(settings) { backend in
            var cluster = try await backend.snapshot()
            if forUpgrade, let found = try await backend.health?.upgradeEvidence() {
                cluster.upgradeCheckData.merge(found)
            }
            return (cluster, await ClusterName(of: backend, settings))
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
    /// The settings' file, for messages.
    var file: String { config ?? "evenkeel.yaml" }
}
