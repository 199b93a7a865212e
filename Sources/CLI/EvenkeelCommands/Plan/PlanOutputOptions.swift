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
    @Flag(help: "Show full details: all waves, names and notes, and how close the plan is to optimal.")
    var verbose = false

    @Flag(help: "For each wave, list where each pod moves and which PodDisruptionBudgets are exhausted.")
    var moves = false

    @Option(
        help: """
            Output format: text, json (the plan file for `evenkeel run`), or markdown or html for a change request.
            """
    )
    var output: PlanOutputFormat = .text

    @Option(help: "The language of the HTML or Markdown output: en or ko.")
    var language: ReportLanguage = .en

    @Option(help: ArgumentHelp("The reason for the change, for the HTML or Markdown output.", valueName: "text"))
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
