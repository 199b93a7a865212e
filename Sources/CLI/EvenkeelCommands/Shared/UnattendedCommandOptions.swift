import ArgumentParser
import RemoteAgent
import Storage

/// What the commands that work without a person share: where they record, and how they start this program.
struct UnattendedCommandOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The folder that runs are recorded in; by default that of the cluster.",
            valueName: "folder"
        ),
        completion: .directory
    )
    var state: String?

    func selfUpdate(at site: ClusterOptions) -> SelfUpdate {
        SelfUpdate(in: StateFolder.programs(state: state, settings: site.file), release: ProgramVersion.version)
    }

    /// The folder with the records of a cluster.
    func stateFolder(on cluster: ClusterName) throws -> String {
        StateFolder.folder(of: try StateFolder.file(state: state, cluster: cluster))
    }

    /// - Parameter arguments: what a renewed program is started with.
    func program(
        on cluster: ClusterName,
        at site: ClusterOptions,
        arguments: [String] = []
    ) throws -> AgentCommandRunner {
        AgentCommandRunner(
            clusterOptions: site.arguments,
            config: site.config,
            stateFolder: try stateFolder(on: cluster),
            selfUpdate: selfUpdate(at: site),
            arguments: arguments,
            log: { Console.printNote($0) }
        )
    }
}
