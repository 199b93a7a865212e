import ArgumentParser
import RemoteAgent
import Storage

/// The option that `order make` and `order deliver` share.
struct DeskOptions: ParsableArguments {
    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The folder with the desk's key and its record of deliveries; by default `evenkeel-desk` in the user's state folder.",
            valueName: "folder"
        ),
        completion: .directory
    )
    var state: String?

    var folder: DeskFolder { DeskFolder(state ?? StateFolder.desk) }
}
