import ArgumentParser
import NodeAccess
import Operations

struct PlaybookCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Validate playbooks: their structure, their script syntax and the files they upload.",
        discussion: """
            Checks each playbook without running it. Every error gives the file, line and fix. If the playbook refers \
            to a file by a path that contains variables, that file is checked later, by `evenkeel stage` or `evenkeel \
            run`. Undefined variables and Bash syntax in sh scripts produce warnings.

              evenkeel playbook check playbooks/*.yaml
              evenkeel playbook check kernel.yaml --output json

            Exit codes: 0 all playbooks are valid, 1 a playbook is invalid, 64 usage error.
            """
    )

    @Argument(help: "The playbooks to validate.", completion: .playbook)
    var files: [String]

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            var lines: [PlaybookLintResult] = []
            for file in files { lines.append(try await PlaybookLintResult.lint(file)) }
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: lines))
            case .text: for line in lines { Console.printResult(line.text) }
            }
            let bad = lines.filter { !$0.problems.isEmpty }.count
            if bad > 0 {
                throw CommandError(
                    "validation failed for \(bad) of \(lines.count) playbooks: fix the problems listed above"
                )
            }
        }
    }
}
