import ArgumentParser
import Foundation
import NodeAccess
import Operations
import Support

struct ExecCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "exec",
        abstract: "Run a command on all nodes, or on the hosts listed in a file.",
        discussion: """
            With a hosts file, no cluster is required. As with ssh, the arguments after -- are passed to the user's \
            shell on each host, so quote anything that your local shell must not expand.

              evenkeel exec --selector pool=gpu -- systemctl is-active kubelet
              evenkeel exec --hosts-file hosts --user ops --identity key -- uname -r
              evenkeel exec --hosts-file hosts --stdin inventory.sh -- sh -s

            Exit codes: 0 the command succeeded on all hosts, 1 it did not, 64 usage error, 130 interrupted.
            """
    )

    @OptionGroup var hosts: HostSelectionOptions

    @OptionGroup(title: "Cluster") var clusterOptions: ClusterOptions

    @Option(
        help: """
            A file to send to the command's standard input on each host, or - to forward Evenkeel's standard input. \
            Defaults to no input.
            """,
        completion: .file()
    )
    var stdin: String?

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    @Argument(parsing: .postTerminator, help: "The command and its arguments, after --.")
    var command: [String] = []

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard !command.isEmpty else {
                throw CommandError(
                    "no command given: put it after --, as in `evenkeel exec -- uname -r`",
                    code: .usage
                )
            }
            let input = try input()
            let runner = try await hosts.parallelRunner(clusterOptions)
            // As with `ssh`, the arguments are joined and passed to the user's shell on the node.
            let text = command.joined(separator: " ")
            let isText = output == .text
            let outcomes = try await runner.eachWithProgress(in: .terminal) { machine in
                if isText { Self.show(NodeCommandResult(machine)) }
            } _: { shell, target in
                try await shell.run(text, standardInput: input, on: target, timeout: runner.timeout)
            }
            let lines = outcomes.map(NodeCommandResult.init)
            if !isText { Console.printResult(try PrintableJSON.text(of: lines)) }
            try outcomes.requireUninterrupted("commands that had already started may still be running")
            let failed = lines.filter { !$0.succeeded }.count
            if failed > 0 { throw CommandError("the command failed on \(failed) of \(lines.count) hosts") }
        }
    }

    private func input() throws -> [UInt8] {
        guard let stdin else { return [] }
        if stdin == "-", hosts.hostsFile == "-" {
            throw CommandError("--stdin and --hosts-file cannot both read standard input (-)", code: .usage)
        }
        guard
            let data = try UserSpecifiedFileReader.contents(
                of: stdin,
                takesInput: true,
                limit: UserSpecifiedFileReader.largeMaxBytes,
                memoryFactor: 2
            )
        else {
            throw CommandError("cannot read --stdin file \(stdin); pass a readable file, or - for standard input")
        }
        return Array(data)
    }

    /// Prints a command's output and errors, each line prefixed with the node's name.
    private static func show(_ line: NodeCommandResult) {
        for text in (line.standardOutput ?? "").split(whereSeparator: \.isNewline) {
            Console.printResult("\(line.node): \(text)")
        }
        for text in (line.standardError ?? "").split(whereSeparator: \.isNewline) {
            Console.printNote("\(line.node): \(text)")
        }
        if let error = line.error { Console.printNote("\(line.node): \(error)") }
        if let signal = line.signal { Console.printNote("\(line.node): killed by signal \(signal)") }
        if let status = line.exitStatus, status != 0 { Console.printNote("\(line.node): exit status \(status)") }
    }
}
