import ArgumentParser

/// The option `--only-needed`, which leaves nodes that are already up to date out of the plan.
struct NodeSkippingOptions: ParsableArguments {
    @Flag(
        help: """
            Run the playbook's `needed` check on every node over SSH, and skip nodes that are up to date.
            """
    )
    var onlyNeeded = false
}
