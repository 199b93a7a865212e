import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import Foundation
import Operations
import Support

struct SnapshotCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "snapshot",
        abstract: "Save the cluster state needed for planning to one small file.",
        discussion: """
            Makes no changes. `evenkeel plan --snapshot FILE` can read the file anywhere, without cluster access. The \
            file never contains Secrets, ConfigMaps, environment variable values or commands. It includes an image \
            name only if the image is never pulled (imagePullPolicy: Never), a pod fails to pull it, or an in-cluster \
            registry serves it.

            With --anonymous, names, namespaces, addresses and label values are replaced, so the file can leave an \
            air-gapped site. The resulting plan is the same. Keep the --names file at the site: it maps the plan back \
            to the real names.

              evenkeel snapshot --file site.json.gz
              evenkeel snapshot --anonymous --names names.tsv -o site.json.gz
              evenkeel snapshot --snapshot old.json --anonymous -o site.json.gz
              evenkeel plan upgrade --to 1.36.2 --snapshot site.json.gz

            Exit codes: 0 success, 1 failed, 64 usage error.
            """
    )

    @Option(
        name: [.customLong("file"), .customShort("o")],
        help: ArgumentHelp("The file to write, or - for standard output.", valueName: "file")
    )
    var output = "evenkeel-snapshot.json.gz"

    @Flag(help: "Replace names, addresses and label values, so that the file can leave the site.")
    var anonymous = false

    @Option(help: ArgumentHelp("Write the mapping of real to anonymized names to this file.", valueName: "file"))
    var names: String?

    @OptionGroup(title: "Snapshot") var snapshot: SnapshotInputOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            if names != nil, !anonymous {
                throw CommandError(
                    "--names requires --anonymous, because no names are replaced otherwise",
                    code: .usage
                )
            }
            let file = SnapshotOutputFile(path: output)
            let key = names.map { SnapshotOutputFile(path: $0) }
            if let key, key.path == file.path || key.isStandardOutput {
                throw CommandError(
                    "--names cannot write to \(key.path); choose a file separate from the snapshot, so that you can share the snapshot without revealing the real names",
                    code: .usage
                )
            }
            for file in [file, key].compactMap(\.self) { try file.checkWritable() }
            let settings = try clusterOptions.settings()
            let progress = OperationContext.terminal.progress
            var taken = try await progress.during("reading the cluster") { [self] in
                try await snapshot.take(settings, at: clusterOptions)
            }
            let cluster = taken.cluster
            let version = try snapshot.statedVersion()
            if anonymous {
                let (other, names) = try taken.anonymized()
                let now = MonotonicWallClock().now
                (taken, taken.anonymizedAt) = (other, now)
                try key?.write(Data(AnonymizedNameMap(names, anonymizedAt: now).text.utf8))
            }
            let data = try taken.file(serverVersion: version)
            try file.write(data)
            note(cluster, version, size: data.count)
        }
    }

    private func note(_ cluster: Cluster, _ stated: Version?, size: Int) {
        for note in cluster.notes { Console.printNote("note: \(note.message)") }
        let version =
            (stated ?? cluster.knownServerVersion).map { "Kubernetes \($0)" } ?? "API server version unknown"
        Console.printNote(
            "evenkeel: \(output == "-" ? "standard output" : output): \(cluster.nodes.count.counted("node")), "
                + "\(cluster.pods.count.counted("pod")), \(version), \(ByteCount.text(UInt64(size)))"
                + (anonymous ? ", names replaced" : "")
        )
    }
}

extension SnapshotInputOptions {
    /// Takes a cluster snapshot that can be saved. Reads the files that the user has named, or else the live cluster.
    func take(_ settings: Settings, at clusterOptions: ClusterOptions) async throws -> any ExportableClusterSnapshot {
        if !cluster.isEmpty { return try portableSnapshot(of: cluster) }
        return try await clusterOptions.withBackend(settings) { backend in
            guard let source = backend.snapshotSource else {
                throw CommandError(
                    "`evenkeel snapshot` supports only Kubernetes, not \(backend.orchestratorName): plan against the live cluster instead",
                    code: .usage
                )
            }
            var taken = try await source.portableSnapshot()
            if let found = try await backend.health?.preUpgradeFacts() { taken.preUpgradeFacts.merge(found) }
            for missed in taken.preUpgradeFacts.missedChecks { Console.printNote("evenkeel: \(missed.message)") }
            return taken
        }
    }
}
