import ArgumentParser

/// The options `--dry-run` and `--output`, for commands that change nodes directly, without a plan.
struct DryRunOptions: ParsableArguments {
    @Flag(help: "Say what would happen; nothing is changed.")
    var dryRun = false

    @Option(help: "text or json: what is printed at the end.")
    var output: OutputFormat = .text
}
