import ArgumentParser
import NodeAccess
import Operations

struct PlaybookCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Checks playbooks: their structure, their scripts' syntax and the files that they upload.",
        discussion: """
            Nothing is run. Every error names the file, the line and the fix. Files with variables in their names are \
            checked by `evenkeel stage` and `evenkeel run`, which know the values. Bash syntax in an sh script and \
            undefined variables are warnings.

              evenkeel playbook check playbooks/*.yaml
              evenkeel playbook check kernel.yaml --output json

            Exit codes: 0 all are good, 1 one is not, 64 wrong usage.
            """
    )

    @Argument(help: "The playbooks.", completion: .playbook)
    var files: [String]

    @Option(help: "text or json.")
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
                throw CommandError("\(bad) of \(lines.count) playbooks cannot be used: correct what is named")
            }
        }
    }
}
