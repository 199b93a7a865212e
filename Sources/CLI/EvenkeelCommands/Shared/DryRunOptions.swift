import ArgumentParser

/// What commands share that change something at once.
struct DryRunOptions: ParsableArguments {
    @Flag(help: "Say what would happen; nothing is changed.")
    var dryRun = false

    @Option(help: "text or json: what is printed at the end.")
    var output: OutputFormat = .text
}
