import ArgumentParser
import Operations
import PlanModel
import Reporting

/// The output formats of a plan.
enum PlanOutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text, json, markdown, html
}

/// Command-line options for the format and the level of detail of a plan's output.
struct PlanOutputOptions: ParsableArguments {
    @Flag(help: "Show everything: all waves, all names, notes, and how good the plan is.")
    var verbose = false

    @Flag(help: "List for each wave which pod goes where, and every PodDisruptionBudget that is used up.")
    var moves = false

    @Option(
        help: """
            text, json (the plan file that `evenkeel run` takes), or markdown or html for a change request.
            """
    )
    var output: PlanOutputFormat = .text

    @Option(help: "The language of the html or markdown: en or ko.")
    var language: ReportLanguage = .en

    @Option(help: ArgumentHelp("Why the change is made, for the html or markdown.", valueName: "text"))
    var reason: String?

    /// Prints the plan in the chosen format. `assumptions` says what the time estimate is based on.
    func show(_ document: PlanFileContent, _ next: NextCommandHint, assumptions: String? = nil) throws {
        var document = document
        document.notes.reason = reason ?? document.notes.reason
        let file = if case .run(let file, _) = next { file } else { nil as String? }
        let arguments = if case .save(let arguments) = next { arguments } else { nil as [String]? }
        let request = ChangeRequestDocument(
            document,
            file: file,
            planArguments: arguments,
            language: language,
            isVerbose: verbose
        )
        switch output {
        case .json: return Console.printResult(try document.text)
        case .markdown: return Console.printResult(request.markdown)
        case .html: return Console.writeOutput(request.html)
        case .text: break
        }
        let screen = PlanTextRenderer(
            plan: document.plan,
            notes: document.notes,
            next: next,
            style: .forTerminal(isVerbose: verbose),
            listsMoves: moves,
            assumptions: assumptions
        )
        Console.printStyled(screen.text)
    }
}
