import ArgumentParser
import RemoteAgent
import Storage

/// Options and helpers for the unattended commands `maintain` and `agent`. They cover the state folder, and how these
/// commands start Evenkeel as a subprocess.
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

    func selfUpdate(at clusterOptions: ClusterOptions) -> SelfUpdate {
        SelfUpdate(
            in: StateFolder.programs(state: state, settings: clusterOptions.file),
            release: ProgramVersion.version
        )
    }

    /// Returns the folder in which the cluster's runs are recorded.
    func stateFolder(on cluster: ClusterIdentity) throws -> String {
        StateFolder.folder(of: try StateFolder.file(state: state, cluster: cluster))
    }

    /// Returns the object that `maintain` and `agent` use to start other Evenkeel commands as subprocesses.
    ///
    /// - Parameter arguments: the command-line arguments for restarting Evenkeel after a self-update.
    func program(
        on cluster: ClusterIdentity,
        at clusterOptions: ClusterOptions,
        arguments: [String] = []
    ) throws -> EvenkeelSubprocessRunner {
        EvenkeelSubprocessRunner(
            clusterOptions: clusterOptions.arguments,
            config: clusterOptions.config,
            stateFolder: try stateFolder(on: cluster),
            selfUpdate: selfUpdate(at: clusterOptions),
            arguments: arguments,
            log: { Console.printNote($0) }
        )
    }
}
