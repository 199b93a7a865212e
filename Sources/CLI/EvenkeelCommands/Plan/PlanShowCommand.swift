import ArgumentParser
import Execution
import Foundation
import Operations
import PlanModel
import Support

struct PlanShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Shows a saved plan again, as `evenkeel plan` showed it when it was made.",
        discussion: """
            It does not read the cluster: `evenkeel verify` checks whether the plan is still valid.

              evenkeel plan show plan.json
              evenkeel plan show plan.json --moves
              evenkeel plan show plan.json --scripts    all that the plan runs on its nodes
            """
    )

    @Argument(help: "The plan file.", completion: .file())
    var file: String

    @Flag(help: "Show the playbook with all its scripts and inputs, as the nodes get them.")
    var scripts = false

    @OptionGroup var detail: PlanOutputOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let source = try ParsedPlanWithRawJSON.read(file)
            // A plan file also has notes for the user. If the notes cannot be decoded, ignore them, because the plan is
            // valid without them.
            let notes =
                tryOrLog { try JSONDecoder().decode(PlanNotes.self, from: Data(source.text.utf8)) } ?? PlanNotes()
            let next = NextCommandHint.run(file: file, options: notes.runOptions ?? [])
            try detail.show(PlanFileContent(plan: source.plan, notes: notes), next)
            guard scripts, detail.output == .text else { return }
            let lines =
                source.plan.playbook.map { PlaybookSourceRenderer($0).lines } ?? [
                    "The plan has no playbook: it runs no script."
                ]
            Console.printResult("\n" + lines.joined(separator: "\n"))
        }
    }
}
