import ArgumentParser

/// The options `--quiet` and `--verbose`, which control the progress output.
struct VerbosityOptions: ParsableArguments {
    @Flag(help: "Suppress progress output; print only results, warnings and failures.")
    var quiet = false

    @Flag(help: "Also show every evicted pod and the output of each step.")
    var verbose = false

    var level: Verbosity { quiet ? .quiet : verbose ? .verbose : .normal }

    mutating func validate() throws {
        if quiet, verbose { throw ValidationError("--quiet and --verbose cannot be used together") }
    }
}
