import ArgumentParser
import Operations

/// Command-line options that locate the recorded runs, and the settings file with the availability objectives.
struct ReportInputOptions: ParsableArguments {
    @Option(
        help:
            "The settings file, for its objectives; by default evenkeel.yaml in the working folder, if it exists.",
        completion: .file()
    )
    var config: String?

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp("The folder that runs are recorded in.", valueName: "folder"),
        completion: .directory
    )
    var state: String?

    @Option(help: "The cluster's name, if runs on several clusters are recorded.")
    var clusterName: String?

    var location: JournalLocation {
        JournalLocation(stateFolder: state, clusterName: clusterName, settingsPath: config)
    }
}
