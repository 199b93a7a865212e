import ArgumentParser
import Config
import NodeAPI
import Operations

struct PlaybookShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Shows what a playbook does on each kind of node, in order.",
        discussion: """
              evenkeel playbook show k3s-upgrade
              evenkeel playbook show kernel.yaml --role worker --scripts
              evenkeel playbook show kernel.yaml --output json
            """
    )

    @Argument(help: "The playbook: a file, or a built-in name.", completion: .playbook)
    var file: String

    @Option(help: "Only the steps for this kind of node, or for this kind of machine.")
    var role: PlaybookNodeRole?

    @Flag(help: "Show the scripts too.")
    var scripts = false

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let playbook = try PlaybookFile(file).playbook
            let overview = PlaybookSummary(playbook, roles: role.map { [$0] } ?? playbook.roles)
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: overview))
            case .text: Console.printResult(overview.text(withScripts: scripts))
            }
        }
    }
}

extension PlaybookNodeRole: ExpressibleByArgument {}
