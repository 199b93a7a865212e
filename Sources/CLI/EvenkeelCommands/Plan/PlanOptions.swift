import ArgumentParser

/// Command-line options that all `plan` commands share, besides the cluster and policy options.
struct PlanOptions: ParsableArguments {
    @Option(
        help: "The steps to run on each node: a playbook file, or a name from `evenkeel playbook list`.",
        completion: .playbook
    )
    var playbook: String?

    @Flag(help: "Log in to the nodes too, and check that the playbook can succeed on each of them. Nothing is changed.")
    var ssh = false

    @Option(name: .customLong("input"), help: "A value for one of the playbook's inputs, as NAME=VALUE.")
    var inputs: [String] = []

    @Option(help: "Write the plan to this file, for `evenkeel run FILE`, and show it.", completion: .file())
    var save: String?

    @Option(
        help: ArgumentHelp(
            "Instead of the plan, show why this node is not in an earlier wave.",
            valueName: "node"
        )
    )
    var explain: String?

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            "The state folder with earlier runs, used to estimate durations; by default that of the cluster.",
            valueName: "folder"
        ),
        completion: .directory
    )
    var state: String?
}
