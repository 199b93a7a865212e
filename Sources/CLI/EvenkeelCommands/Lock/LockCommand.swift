import ArgumentParser
import BackendAPI
import Operations

struct LockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lock",
        abstract: "Shows which run holds the cluster's lock, or breaks the lock.",
        discussion: """
            A run holds the Lease kube-system/evenkeel and renews it every ten seconds, so that no two runs work on one \
            cluster. If a run dies, its lock expires after thirty seconds.

              evenkeel lock show
              evenkeel lock break --holder run-20261125101500-a1b2c3
            """,
        subcommands: [LockShowCommand.self, LockBreakCommand.self]
    )
}

struct LockShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Shows which run holds the lock, since when, and until when.",
        discussion: """
              evenkeel lock show --output json

            Exit codes: 0 shown, also if the lock is free; 1 the cluster does not answer.
            """
    )

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let lock = try await clusterOptions.withBackend(try clusterOptions.settings()) { try await $0.lock() }
            let state = ClusterLockStatus(lock)
            try Console.printResult(state, as: output, text: state.text)
        }
    }
}

struct LockBreakCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "break",
        abstract: "Breaks the lock of a run, which then stops before its next write.",
        discussion: """
            The run leaves everything as it is at that moment; what it has cordoned stays cordoned until the same plan \
            is run again. To stop a run safely, press Ctrl-C where it runs.

              evenkeel lock break --holder run-20261125101500-a1b2c3

            Exit codes: 0 the lock is free now, 1 a different run holds it.
            """
    )

    @Option(help: "The holder, as `evenkeel lock show` prints it. Nothing is done if the holder has changed.")
    var holder: String

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let other = try await clusterOptions.withBackend(try clusterOptions.settings()) {
                try await $0.breakLock(ofHolderNamed: holder)
            }
            if let other {
                throw CommandError("the cluster is taken by \(other), not by \(holder): nothing was done")
            }
            Console.printResult("the lock is free now: \(holder) stops at its next write")
        }
    }
}
