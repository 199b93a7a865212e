import ArgumentParser
import BackendAPI
import ClusterModel
import Config
import NIOPosix
import NodeAPI
import NodeAccess
import Operations
import Rollout
import Support

/// Command-line options that select the nodes for `evenkeel exec` and `evenkeel facts`, and set concurrency and
/// timeout.
struct HostSelectionOptions: ParsableArguments {
    @Option(
        help: """
            Use the hosts in this file (one address per line) instead of the cluster's nodes. Pass - to read standard \
            input.
            """,
        completion: .file()
    )
    var hostsFile: String?

    @Option(
        name: .customLong("node"),
        help: ArgumentHelp("Select only this cluster node. Repeatable.", valueName: "node")
    )
    var typedNodes: [String] = []

    @Option(name: [.customShort("l"), .long], help: "Label selector to filter the cluster's nodes, as in kubectl.")
    var selector: String?

    @Option(
        help: ArgumentHelp(
            "The state directory. If the API server is down, the node list comes from the latest run recorded there.",
            valueName: "dir"
        ),
        completion: .directory
    )
    var stateDir: String?

    @Option(help: "The number of hosts to run on in parallel.")
    var parallel = 64

    @Option(help: "The timeout per host, for example 90s or 5m.")
    var timeout = "5m"

    func validate() throws {
        if hostsFile != nil, !typedNodes.isEmpty {
            throw ValidationError("--hosts-file and --node cannot be used together: remove one of them")
        }
        if hostsFile != nil, selector != nil {
            throw ValidationError(
                "--hosts-file and --selector cannot be used together, because hosts from a file have no labels"
            )
        }
    }

    func parallelRunner(_ clusterOptions: ClusterOptions) async throws -> ParallelNodeRunner {
        guard (1...10_000).contains(parallel) else {
            throw CommandError("invalid --parallel value \(parallel): must be between 1 and 10000", code: .usage)
        }
        guard let limit = DurationSyntax.parse(timeout) else {
            throw CommandError(
                "invalid --timeout \u{201C}\(timeout)\u{201D}: use a duration such as 90s or 5m, up to 8760h",
                code: .usage
            )
        }
        let settings = try clusterOptions.settings()
        var access = try SSHAccessResolver(settings, clusterOptions)
        let targets = try await nodes(clusterOptions, settings, &access)
        guard !targets.isEmpty else { throw CommandError("no machines selected: nothing to do") }
        var options = try await access.options()
        options.maxConcurrentLogins = parallel
        var runner = ParallelNodeRunner(
            targets,
            options,
            timeout: limit,
            time: MonotonicWallClock(),
            on: MultiThreadedEventLoopGroup.singleton
        )
        runner.runsOnEventLoops = true
        return runner
    }

    // MARK: Machines

    private func nodes(
        _ clusterOptions: ClusterOptions,
        _ settings: Settings,
        _ access: inout SSHAccessResolver
    ) async throws -> [NodeSSHTarget] {
        if let hostsFile { return try NodeInventoryFile.read(hostsFile).map { access.target($0) } }
        var wanted = LabelSelector()
        if let selector {
            guard let parsed = LabelSelector(text: selector) else {
                let fix = "invalid label selector (expected a value such as pool=gpu,!spot)"
                throw CommandError("--selector \(selector): \(fix)", code: .usage)
            }
            wanted = parsed
        }
        let cluster = try await cluster(clusterOptions, settings, access)
        let named = try NodeNameValidator.names(in: typedNodes).map {
            try NodeNameValidator.check($0, option: "--node", in: cluster)
        }
        return (named.isEmpty ? cluster.nodes : named).filter { wanted.matches($0.labels) }.map { node in
            access.target(node.name, labels: node.labels, address: node.address)
        }
    }

    private func cluster(
        _ clusterOptions: ClusterOptions,
        _ settings: Settings,
        _ access: SSHAccessResolver
    ) async throws -> Cluster {
        do {
            return try await clusterOptions.withBackend(settings, access: access) { try await $0.snapshot() }
        } catch ClusterAPIError.unreachable(let reason) {
            guard
                let (file, history) = await LocalRuns.onlyLast(
                    in: stateDir,
                    of: clusterOptions.localClusterName(settings)
                ),
                let cluster = KnownNodes.cluster(beside: file)
            else { throw ClusterAPIError.unreachable(reason) }
            Console.printNote(
                "evenkeel: the API server is unreachable; using the node list from \(history.record.id)"
            )
            return cluster
        }
    }
}
