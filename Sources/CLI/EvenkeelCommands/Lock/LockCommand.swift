import ArgumentParser
import BackendAPI
import Operations

struct LockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lock",
        abstract: "Show which run holds the cluster lock, or break the lock.",
        discussion: """
            A run holds the Lease kube-system/evenkeel and renews it every 10 seconds, so that only one run operates \
            on a cluster at a time. If a run dies, its lock expires after 30 seconds.

              evenkeel lock show
              evenkeel lock break --holder run-20261125101500-a1b2c3
            """,
        subcommands: [LockShowCommand.self, LockBreakCommand.self]
    )
}

struct LockShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show which run holds the lock, when it was acquired, and when it expires.",
        discussion: """
              evenkeel lock show --output json

            Exit codes: 0 success, even if the lock is free; 1 the cluster is unreachable.
            """
    )

    @Option(help: "Output format: text or json.")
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
        abstract: "Break a run's lock. The run then stops before making its next change.",
        discussion: """
            The run stops without cleaning up: nodes that it cordoned stay cordoned until the same plan is run again. \
            To stop a run safely instead, press Ctrl-C in its terminal.

              evenkeel lock break --holder run-20261125101500-a1b2c3

            Exit codes: 0 the lock is now free, 1 a different run holds it.
            """
    )

    @Option(
        help: "The lock holder, as printed by `evenkeel lock show`. The lock is not broken if the holder has changed."
    )
    var holder: String

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let other = try await clusterOptions.withBackend(try clusterOptions.settings()) {
                try await $0.breakLock(ofHolderNamed: holder)
            }
            if let other {
                throw CommandError("the cluster is locked by \(other), not by \(holder): nothing was changed")
            }
            Console.printResult("lock released; \(holder) will stop before making its next change")
        }
    }
}
