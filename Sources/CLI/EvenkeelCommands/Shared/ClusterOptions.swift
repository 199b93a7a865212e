import ArgumentParser
import BackendAPI
import Config
import Foundation
import Operations
import Storage
import Support

extension OutputFormat: ExpressibleByArgument {}

/// Command-line options for the settings file, the cluster's API and SSH.
///
/// They are not split into nested groups, because ArgumentParser validates those slowly in a debug build.
struct ClusterOptions: ParsableArguments {
    @Option(help: ClusterSelectorHelp.config, completion: .file())
    var config: String?

    @Option(help: "Path to the kubeconfig file. Defaults to $KUBECONFIG, then ~/.kube/config.", completion: .file())
    var kubeconfig: String?

    @Option(help: ClusterSelectorHelp.context)
    var context: String?

    @Option(help: ClusterSelectorHelp.clusterName)
    var clusterName: String?

    @Option(
        help: ArgumentHelp(
            "The Docker Swarm managers to connect through over SSH, for example m1,m2,m3.",
            valueName: "managers"
        )
    )
    var swarmVia: String?

    @Option(help: "The SSH port of the nodes.")
    var port: Int?

    @Option(help: "The SSH user.")
    var user: String?

    @Option(
        help: "Path to a private SSH key to use instead of the keys in the SSH agent and the config file.",
        completion: .file()
    )
    var identity: String?

    @Option(help: "Path to the known hosts file with the nodes' host keys.", completion: .file())
    var knownHosts: String?

    @Flag(help: "Trust new host keys and add them to the known hosts file.")
    var acceptNewHostKeys = false

    @Option(
        name: .customLong("jump"),
        help: "Connect to the nodes through this jump host, as [USER@]HOST[:PORT]. Repeatable."
    )
    var jumps: [String] = []

    mutating func validate() throws {
        if let port, !(1...65_535).contains(port) {
            throw ValidationError("--port must be between 1 and 65535 (got \(port))")
        }
        if swarmVia != nil, kubeconfig != nil {
            throw ValidationError(
                "--swarm-via and --kubeconfig cannot be used together, because they select different clusters"
            )
        }
        if let clusterName, [config, kubeconfig, context, swarmVia].allSatisfy({ $0 == nil }) { select(clusterName) }
    }

    /// Reaches the cluster as its last run did, or else through the kubeconfig context of that name.
    private mutating func select(_ name: String) {
        let journal = tryOrLog { try StateFolder.journalPath(state: nil, cluster: ClusterIdentity(name)) }
        if let origin = journal.flatMap(SavedRunOptions.read(beside:)) {
            let hasDefault = FileManager.default.fileExists(atPath: origin.defaultSettingsFile)
            config = origin.path(of: "--config") ?? (hasDefault ? origin.defaultSettingsFile : nil)
            (kubeconfig, context) = (origin.path(of: "--kubeconfig"), origin.value(of: "--context"))
            swarmVia = origin.value(of: "--swarm-via")
        }
        guard context == nil, let settings = tryOrLog({ try self.settings() }), settings.cluster == nil,
            let current = localClusterName(settings), current != name
        else { return }
        var other = self
        other.context = name
        if other.localClusterName(settings) == name { self = other }
    }

    /// Throws if the options have led to another cluster than that of `--cluster-name`.
    func requireNamedCluster(_ backend: any ClusterBackend, _ settings: Settings) async throws {
        guard let clusterName else { return }
        let reached = try StateFolder.journalPath(state: nil, cluster: await ClusterIdentity(of: backend, settings))
        if try reached == StateFolder.journalPath(state: nil, cluster: ClusterIdentity(clusterName)) { return }
        let name = URL(filePath: StateFolder.folder(of: reached)).lastPathComponent
        throw CommandError(
            "--cluster-name \(clusterName) does not match the config file and kubeconfig, which point to \(name): "
                + "select the cluster with --config or --context",
            code: .usage
        )
    }

    /// Loads the settings, and makes their paths absolute.
    func settings() throws -> Settings {
        try PracticeEnvironment.requireClusterIfSetUp()
        try PracticeEnvironment.refuseOtherCluster(
            files: [config, kubeconfig].compactMap(\.self),
            isSwarm: swarmVia != nil
        )
        let path = config ?? PracticeEnvironment.defaultSettingsFile
        let home = HomeFolder.path
        let here = FileManager.default.currentDirectoryPath
        guard let text = try SettingsFile.trustedText(of: path) else {
            guard config == nil else { throw CommandError("\(path): no such config file") }
            return Settings.default.resolvingPaths(folder: here, home: home)
        }
        let settings = try Settings.load(file: path, text: text, localZone: .ofThisComputer)
        let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
        let resolved = settings.resolvingPaths(folder: folder, home: home)
        if let authorities = resolved.caFile, !FileManager.default.isReadableFile(atPath: authorities) {
            throw CommandError("\(path): cannot read the `ca` file \(authorities); check the path")
        }
        return resolved
    }
}
