import ClusterModel
import Planning
import Reporting

/// Renders a plan as Markdown or HTML for a change request: the work, the nodes, the impact, and how to stop or abort
/// the run.
struct ChangeRequestDocument {
    private enum ContentBlock {
        case heading(String)
        case text(String)
        case list([String])
        case code([String])
        case table([String], [[String]])
    }

    private let plan: Plan
    private let notes: PlanNotes
    private let file: String
    private let language: ReportLanguage

    /// Creates the change request for a plan.
    ///
    /// - Parameter file: the path of the plan file. Nil if the plan is not saved.
    init(_ document: PlanFileContent, file: String?, language: ReportLanguage = .en) {
        (plan, notes, self.file) = (document.plan, document.notes, file ?? "plan.json")
        self.language = language
    }

    private var terms: PlatformSpecificTerminology { notes.terms ?? PlatformSpecificTerminology() }
    private var title: String {
        let (purpose, count) = (language.translate(plan.request.title), plan.nodes.count)
        if !plan.request.machines.isEmpty { return "\(purpose): \(language.text(plan.nodeAndMachineCount))" }
        return language.text(count == 1 ? "\(purpose) of 1 node" : "\(purpose) of \(count) nodes")
    }

    private var parts: [ContentBlock] {
        var style = TextLayoutOptions(width: 100)
        style.language = language
        let answer = PlanSummaryRenderer(plan, notes).lines(style).unwrapped
        let effects = PlanWarningsRenderer(plan.findings, in: plan.waves, isVerbose: false, terms).paragraphs(style)
        var parts: [ContentBlock] = [.text(answer)]
        if !plan.obstacles.isEmpty {
            let list = Set(
                plan.obstacles.map { obstacle in
                    let text = language.text("\(obstacle.problem). Fix: \(obstacle.advice)")
                    return obstacle.node.map { "\($0): \(text)" } ?? text
                }
            )
            parts += [.heading("Nodes that cannot be done"), .list(list.sorted())]
        }
        if let files = notes.requiredFiles {
            let rows = files.map { [$0.name, $0.group, $0.missingOn.joined(separator: ", ")] }
            parts += [.heading("Files and images"), .table(["Name", "Needed for", "Missing on"], rows)]
        }
        parts += [.heading("Who notices")]
        parts.append(
            effects.isEmpty
                ? .text(language.text("No workload, as far as the plan can tell.")) : .list(effects.map(\.unwrapped))
        )
        if !plan.policy.waivers.isEmpty {
            parts += [.heading("Accepted risks"), .list(plan.policy.waivers.map(\.text))]
        }
        if plan.hasWork {
            parts += [
                .heading("Order of the nodes"),
                .table(["Wave", "Nodes", language.text("\(terms.pod)s that move")], orderRows),
            ]
        }
        if let playbook = plan.playbook {
            if let warning = playbook.operatorStepWarning {
                parts += [.heading("What runs on the operator's computer"), .text(language.text(warning))]
            }
            parts += [
                .heading("What runs on each node"), .code(PlaybookSourceRenderer(playbook, hasFunctions: false).lines),
            ]
        }
        parts += [
            .heading("Carrying it out"),
            .table(
                ["Step", "Command"],
                commands.map { [language.localize($0.step), $0.command] }
            ),
            .text(
                language.text(
                    "Every wave is checked against the live cluster before it starts. A node that fails stops the run."
                )
            ),
        ]
        return parts
    }

    /// One row for each wave. Work between waves, such as a one-time step, gets its own row.
    private var orderRows: [[String]] {
        PlanExecutionOutline(plan).sections.flatMap { section -> [[String]] in
            let work = section.work.map { ["-", language.text($0.textWithVersion), "-"] }
            return work + section.waves.map { ["\($0.number)", $0.nodes.joined(separator: ", "), "\($0.moves.count)"] }
        }
    }

    private var commands: [(step: String, command: String)] {
        let options = notes.runOptions ?? []
        return [
            ("Check again that the plan holds", ShellCommandFormatter.command(["verify", file] + options)),
            ("Start", ShellCommandFormatter.command(["run", file] + options)), ("Show the status", "evenkeel status"),
            ("Stop safely; nodes in maintenance are finished", "evenkeel pause"), ("Continue", "evenkeel resume"),
            ("Abort; nodes return to service where that is safe", "evenkeel abort"),
            ("Report the downtime", "evenkeel report --output html > report.html"),
        ]
    }

    /// The document as Markdown, for a ticket or a repository.
    var markdown: String {
        func cell(_ text: String) -> String { text.replacing("|", with: "\\|").replacing("\n", with: " ") }
        let blocks = parts.map { part -> String in
            switch part {
            case .heading(let text): return "## \(language.localize(text))"
            case .text(let text): return text
            case .list(let items): return items.map { "- \($0)" }.joined(separator: "\n")
            case .code(let lines):
                // Make the code fence longer than any sequence of backticks in the text.
                let longest = lines.joined(separator: "\n").matches(of: /`+/).map(\.0.count).max() ?? 0
                let fence = String(repeating: "`", count: max(3, longest + 1))
                return ([fence] + lines + [fence]).joined(separator: "\n")
            case .table(let heads, let rows):
                let lines = [heads.map(language.localize), heads.map { _ in "---" }] + rows.map { $0.map(cell) }
                return lines.map { "| \($0.joined(separator: " | ")) |" }.joined(separator: "\n")
            }
        }
        return (["# \(title)"] + blocks).joined(separator: "\n\n")
    }

    /// The document as a self-contained HTML page, for a browser or a printer.
    var html: String {
        let page = HTMLPageFormatter(language)
        let blocks = parts.map { part -> HTMLMarkup in
            switch part {
            case .heading(let text): return "<h2>\(page.localize(text))</h2>\n"
            case .text(let text): return "<p>\(text)</p>\n"
            case .list(let items): return "<ul>\(items.map { "<li>\($0)</li>" as HTMLMarkup }.joined)</ul>\n"
            case .code(let lines):
                let text = lines.map { "\($0)" as HTMLMarkup }.map(\.text).joined(separator: "\n")
                return "<pre class=\"card\">\(HTMLMarkup(raw: text))</pre>\n"
            case .table(let heads, let rows):
                let cells = rows.map { row -> HTMLMarkup in
                    let rest = row.dropFirst().map { "<td class=\"l wrap\">\($0)</td>" as HTMLMarkup }
                    return "<th scope=\"row\" class=\"l\">\(row[0])</th>\(rest.joined)"
                }
                return page.table(heads.joined(separator: ", "), heads, left: heads.count, cells)
            }
        }
        return page.document(
            title: title,
            heading: "\(title)",
            header: "<p class=\"soft\">\(page.localize("Planned … (UTC)", page.time("\(plan.createdAt)")))</p>",
            main: blocks.joined,
            footer: "\(page.localize("Made by Evenkeel. Nothing has been changed yet."))"
        )
    }
}

extension [String] {
    /// This multi-line text as one line, with single spaces between the words.
    fileprivate var unwrapped: String {
        joined(separator: " ").split(separator: " ").joined(separator: " ")
    }
}
