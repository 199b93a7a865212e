import ArgumentParser
import BackendAPI
import Config
import Execution
import NodeAccess
import Operations

struct StageCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "stage",
        abstract: "Upload a plan's playbook files to the nodes ahead of maintenance.",
        discussion: """
            The files are stored in ~/.evenkeel on each node and compared by SHA-256. Interrupted uploads are resumed. \
            `evenkeel run` also uploads any missing files when it starts, so staging them in advance saves time in the \
            maintenance window.

              evenkeel stage plan.json --parallel 8 --rate 50M
              evenkeel stage plan.json --input-file secrets.txt --output json

            Exit codes: 0 all files are on all nodes, 1 a file is missing, 64 usage error, 130 interrupted.
            """
    )

    @Argument(help: "A plan file from `evenkeel plan … --save FILE`.", completion: .file())
    var plan: String

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @OptionGroup(title: "Inputs and passwords") var inputs: PlaybookInputCLIOptions

    @OptionGroup(title: "Inputs and passwords") var sudo: SudoOptions

    @Option(help: "The number of nodes to upload to in parallel.")
    var parallel = 16

    @Option(
        help: """
            The total upload limit across all nodes, in bytes per second, for example 800k or 50M. Unlimited by default.
            """
    )
    var rate: String?

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    @OptionGroup var verbosity: VerbosityOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard (1...10_000).contains(parallel) else {
                throw CommandError("--parallel must be between 1 and 10000 (got \(parallel))", code: .usage)
            }
            let limit = try rate.map { text in
                guard let bytes = ByteCount.parse(text), bytes > 0 else {
                    throw CommandError(
                        "--rate '\(text)' is not a valid rate: use a value such as 800k or 50M",
                        code: .usage
                    )
                }
                return bytes
            }
            let settings = try clusterOptions.settings()
            let source = try ParsedPlanWithRawJSON.readForRun(plan)
            let files = try PlaybookFileUploader(
                of: source.plan,
                inputs.providedInputs(settings: settings),
                in: .terminal
            )
            let access = try SSHAccessResolver(settings, clusterOptions)
            let password = try sudo.password(orFrom: settings.ssh.sudoPasswordFile)
            let cluster = try await clusterOptions.withBackend(settings, access: access, sudoPassword: password) {
                try await $0.snapshot()
            }
            try source.plan.requireSameCluster(as: cluster)
            let lines = try await files.stage(
                in: cluster,
                access,
                become: settings.ssh.become,
                sudoPassword: password,
                parallel: parallel,
                bytesPerSecond: limit,
                note: verbosity.level == .quiet ? nil : Console.printNote
            )
            try Task.checkCancellation()
            try show(lines)
        }
    }

    private func show(_ lines: [NodeUploadResult]) throws {
        switch output {
        case .json: Console.printResult(try PrintableJSON.text(of: lines))
        case .text: for line in lines { Console.printResult(line.text) }
        }
        for line in lines { if let error = line.error { Console.printNote("\(line.node): \(error)") } }
        let failed = lines.filter { $0.error != nil }.count
        if failed > 0 {
            throw CommandError(
                """
                the upload failed on \(failed) of \(lines.count) nodes: fix the errors above, and run `evenkeel \
                stage` again
                """
            )
        }
    }
}
