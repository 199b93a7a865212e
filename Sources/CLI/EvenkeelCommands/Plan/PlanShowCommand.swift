import ArgumentParser
import Execution
import Foundation
import Operations
import PlanModel
import Support

struct PlanShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show a saved plan as `evenkeel plan` originally displayed it.",
        discussion: """
            Does not contact the cluster. Use `evenkeel verify` to check whether the plan is still valid.

              evenkeel plan show plan.json
              evenkeel plan show plan.json --moves
              evenkeel plan show plan.json --scripts    all that the plan runs on its nodes
            """
    )

    @Argument(help: "The plan file.", completion: .file())
    var file: String

    @Flag(help: "Show the playbook with all its scripts and inputs, exactly as it runs on the nodes.")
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
                    "The plan has no playbook, so it runs no scripts."
                ]
            Console.printResult("\n" + lines.joined(separator: "\n"))
        }
    }
}
