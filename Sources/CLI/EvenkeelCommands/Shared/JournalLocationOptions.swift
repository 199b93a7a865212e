import ArgumentParser

/// Command-line options that locate the run journal on this machine, for read-only commands.
struct JournalLocationOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The folder that runs are recorded in.", valueName: "folder"),
        completion: .directory
    )
    var state: String?

    @Option(help: "The cluster's name, if runs on several clusters are recorded.")
    var clusterName: String?

    var location: JournalLocation { JournalLocation(state: state, clusterName: clusterName) }
}
