import ArgumentParser

/// Command-line options that all `plan` commands share, besides the cluster and policy options.
struct PlanOptions: ParsableArguments {
    @Option(
        help: "The playbook to run on each node: a file, or a name from `evenkeel playbook list`.",
        completion: .playbook
    )
    var playbook: String?

    @Flag(help: "Also log in to each node and run the playbook's preflight checks. Makes no changes.")
    var ssh = false

    @Option(name: .customLong("input"), help: "Set a playbook input, as NAME=VALUE.")
    var inputs: [String] = []

    @Option(help: "Also save the plan to this file, for `evenkeel run FILE`.", completion: .file())
    var save: String?

    @Option(
        help: ArgumentHelp(
            "Explain why this node is not in an earlier wave, instead of showing the plan.",
            valueName: "node"
        )
    )
    var explain: String?

    @Option(
        name: .customLong("state-dir"),
        help: ArgumentHelp(
            """
            The state directory whose earlier runs are used to estimate durations. Defaults to the cluster's state \
            directory.
            """,
            valueName: "dir"
        ),
        completion: .directory
    )
    var state: String?
}
