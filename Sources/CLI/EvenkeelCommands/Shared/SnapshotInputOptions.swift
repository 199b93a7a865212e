import ArgumentParser
import ClusterModel
import Operations

/// Command-line options that read the cluster from snapshot files instead of the live API.
struct SnapshotInputOptions: ParsableArguments {
    @Option(
        name: .customLong("snapshot"),
        help: """
            Use a snapshot instead of the live cluster: a file or directory of `kubectl get … -o json` output, or - \
            for standard input. Repeatable.
            """
    )
    var cluster: [String] = []

    @Option(
        help: ArgumentHelp(
            """
            The API server version. Use this if the snapshot does not include the version, for example with a managed \
            control plane.
            """,
            valueName: "version"
        )
    )
    var serverVersion: String?

    func source() throws -> ClusterSource {
        let version = try statedVersion()
        return cluster.isEmpty ? .live : .snapshots(cluster, serverVersion: version)
    }

    func statedVersion() throws -> Version? {
        guard let serverVersion else { return nil }
        func refuse(_ why: String) -> CommandError {
            CommandError("--server-version \(serverVersion): \(why)", code: .usage)
        }
        if cluster.isEmpty {
            throw refuse(
                "this option requires --snapshot, because a live cluster reports its own version"
            )
        }
        guard let version = Version(serverVersion) else { throw refuse("invalid version (use the form 1.31.3)") }
        return version
    }
}
