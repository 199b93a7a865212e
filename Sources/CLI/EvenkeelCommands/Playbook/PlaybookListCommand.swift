import ArgumentParser
import Config
import Operations

struct PlaybookListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "Lists the playbooks and shell functions that are built into the program.",
        discussion: """
            Every command that takes a playbook also takes these names.

              evenkeel playbook list
              evenkeel plan maintenance --playbook os-patch --ssh
            """
    )

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let catalog = try PlaybookCatalog()
            switch output {
            case .json: Console.printResult(try PrintableJSON.text(of: catalog))
            case .text: Console.printResult(catalog.text)
            }
        }
    }
}
