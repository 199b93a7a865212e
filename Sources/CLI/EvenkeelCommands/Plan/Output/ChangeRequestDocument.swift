import ClusterModel
import Foundation
import Operations
import PlanModel
import Reporting

/// Renders a plan as Markdown or HTML for a change request: two pages that a board can approve.
struct ChangeRequestDocument {
    private let plan: Plan
    private let notes: PlanNotes
    private let commands: ChangeRequestCommands
    private let language: ReportLanguage
    private let style: TextLayoutOptions

    /// Creates the change request for a plan.
    ///
    /// - Parameters:
    ///   - file: the path of the plan file. Nil if the plan is not saved.
    ///   - planArguments: the arguments that made a plan that is not saved.
    init(
        _ document: PlanFileContent,
        file: String?,
        planArguments: [String]? = nil,
        language: ReportLanguage = .en,
        isVerbose: Bool = false
    ) {
        (plan, notes, self.language) = (document.plan, document.notes, language)
        commands = ChangeRequestCommands(
            plan: document.plan,
            notes: document.notes,
            file: file,
            planArguments: planArguments,
            language: language
        )
        var style = TextLayoutOptions(width: TextLayoutOptions.unwrappedWidth)
        (style.language, style.isVerbose) = (language, isVerbose)
        self.style = style
    }

    /// The document as Markdown, for a ticket or a repository.
    var markdown: String { String(document.markdown.dropLast()) }

    /// The document as a self-contained HTML page, for a browser or a printer.
    var html: String { document.html }

    private var document: Document {
        var document = Document(HTMLPageFormatter(language, zone: notes.siteTimeZone))
        (document.layout, document.title, document.sections) = (.changeRequest, .text(title), [.init(blocks: blocks)])
        document.subtitles = [
            "Planned \(ReportText.time("\(plan.createdAt)", hasSeconds: true)) (\(name: notes.timeZone ?? "UTC"))"
        ]
        document.footer = "Made by Evenkeel. Nothing has been changed yet."
        return document
    }

    private var terms: PlatformSpecificTerminology { notes.terms ?? PlatformSpecificTerminology() }

    private var facts: ChangeRequestFacts { ChangeRequestFacts(plan, notes, language) }

    private var title: String {
        let (purpose, count) = (language.text(plan.request.title), plan.nodes.count)
        let work =
            plan.request.machines.isEmpty
            ? language.text(count == 1 ? "\(purpose) of 1 node" : "\(purpose) of \(count) nodes")
            : "\(purpose): \(language.text(plan.nodeAndMachineCount))"
        return notes.cluster.map { "\($0): \(work)" } ?? work
    }

    private var blocks: [Document.Block] {
        let warnings = PlanWarningsRenderer(plan.findings, in: plan.waves, isVerbose: style.isVerbose, terms)
        let paragraphs = zip(warnings.groups, warnings.paragraphs(style)).map { group, lines in
            (isNoticed: group.isNoticedByUsers, lines: lines.map { line($0, of: group) })
        }
        let outages = paragraphs.filter(\.isNoticed).map(\.lines)
        var blocks =
            verdict + (plan.hasWork ? [heading("The change"), block(facts.change)] : []) + [heading("Who notices")]
        blocks.append(outages.isEmpty ? text("No workload, as far as the plan can tell.") : .list(outages))
        blocks += section("Nodes that cannot be done", DrainObstacleRenderer(plan.findings, terms).causes.map(lines))
        blocks += section(
            "Other warnings",
            paragraphs.filter { !$0.isNoticed }.map { style.isVerbose ? $0.lines : Array($0.lines.prefix(1)) }
        )
        blocks += section("Accepted risks", plan.policy.givenWaivers.map { [.text($0.text)] })
        if let files = notes.requiredFiles?.filter({ style.isVerbose || !$0.missingOn.isEmpty }), !files.isEmpty {
            let rows = files.map { [$0.name, $0.group, $0.missingOn.joined(separator: ", ")] }
            blocks += [heading("Files and images"), table(["Name", "Needed for", "Missing on"], rows)]
        }
        guard plan.hasWork else { return blocks }
        blocks += [heading("What was checked"), block(facts.checks)] + order + playbook
        blocks += [heading("Stopping and going back"), block(facts.wayBack)] + execution
        return blocks + [.signatures(["Requested by", "Approved by", "Ticket", "Date"])]
            + changes
    }

    /// These tables can be long, so they come after the signatures.
    private var changes: [Document.Block] {
        let updates = PlannedChangesRenderer(plan, notes).rows.map { update, nodes in
            [
                update.name, update.from ?? "—", update.to, "\(nodes)",
                language.text(update.needsReboot == true ? "yes" : "no"),
            ]
        }
        let kinds = (notes.firstNodes?.kinds ?? []).map { [$0.kind, "\($0.nodes)", "\($0.alone)"] }
        return
            (updates.isEmpty
            ? [] : [heading("Updates"), table(["Name", "Before", "After", "Nodes", "Reboot"], updates)])
            + (kinds.isEmpty ? [] : [heading("Kinds of workers"), table(["Kind", "Nodes", "Go alone"], kinds)])
    }

    // MARK: Findings

    private var verdict: [Document.Block] {
        let summary = PlanSummaryRenderer(plan, notes)
        let (word, textStyle) = summary.verdict
        let answer = [summary.sentences, summary.statistics].map(language.text)
        let shown = language == .en ? word : language.text(LocalizableMessage(literals: ["verdict \(word)"]))
        let blocks = [
            Document.Block.paragraph(
                .list([.result(.text(shown), textStyle)] + answer.map(ReportText.text), separator: " ")
            )
        ]
        return notes.cluster == nil ? blocks + [text("The plan does not name its cluster.")] : blocks
    }

    /// Describes one cause that blocks nodes.
    private func lines(of cause: DrainObstacleRenderer.BlockingCause) -> [ReportText] {
        let group = cause.group
        var texts = ["\(language.text(group.headline(in: terms))) [\(group.first.rule.rawValue)]"]
        if group.needsDetails {
            texts += group.groupedByMessage.map { same in
                let others = same.subjects.dropFirst().joined(separator: ", ")
                let likewise = others.isEmpty ? "" : "; \(language.text("likewise")) \(others)"
                return language.text(same.first.problem) + likewise
            }
        } else if group.subjects.count > 1, Set(group.subjects) != cause.blocked {
            texts.append(group.subjects.joined(separator: ", "))
        }
        if !cause.blocked.isEmpty {
            texts.append(language.text("blocked nodes: \(cause.blocked.sorted().joined(separator: ", "))"))
        }
        texts += FixAdviceRenderer(group.fix, style).lines(style, indent: "")
        return texts.map { line($0, of: group) }
    }

    /// Splits the command of a fix from a line of the terminal's text.
    private func line(_ text: String, of group: FindingsWithSameCause) -> ReportText {
        let text = text.drop { $0 == " " }
        let fixes = [group.fix] + group.findings.prefix(Self.maxFixesShown).map(\.advice)
        let command = fixes.compactMap(\.command).first { text.hasSuffix($0) } ?? ""
        let words = text.dropLast(command.count).split(separator: " ")
        let parts: [ReportText] = words.isEmpty ? [] : [.text(words.joined(separator: " "))]
        return .list(parts + (command.isEmpty ? [] : [.code(command)]), separator: " ")
    }

    /// A larger group is shown with one fix for all.
    private static let maxFixesShown = 20

    // MARK: The work

    private static let (maxWavesShown, maxNodesShown) = (12, 4)

    private var order: [Document.Block] {
        func names(_ nodes: [String]) -> String {
            let shown = style.isVerbose ? nodes[...] : nodes.prefix(Self.maxNodesShown)
            let list = shown.joined(separator: ", ")
            return shown.count == nodes.count ? list : language.text("\(list) and \(nodes.count - shown.count) more")
        }
        let all = PlanExecutionOutline(plan).sections.flatMap { section in
            section.work.map { language.text($0.textWithVersion) }
                + section.waves.map { language.text("wave \($0.number)") + ": " + names($0.nodes) }
        }
        let shown = style.isVerbose ? all : Array(all.prefix(Self.maxWavesShown))
        let rest =
            shown.count == all.count ? [] : [language.text("\(all.count - shown.count) more, which --verbose lists")]
        return [heading("Order of the nodes"), .paragraph(.text((shown + rest).joined(separator: " → ")))]
    }

    private var playbook: [Document.Block] {
        guard let playbook = plan.playbook else { return [] }
        let warning =
            playbook.operatorStepWarning.map { [heading("What runs on the operator's computer"), text($0)] } ?? []
        return warning + [heading("What runs on each node"), block(facts.steps)]
    }

    private var execution: [Document.Block] {
        if notes.isOfOrder == true {
            return [
                heading("Carrying it out"),
                text(
                    "The site's agent carries out the signed order. It plans again when its window opens, so the waves can differ."
                ),
            ]
        }
        if let obstacle = commands.obstacle { return [heading("Carrying it out"), text(obstacle)] }
        let rows = commands.steps.map { [ReportText.text(language.text($0.name)), .code($0.command)] }
        return [
            heading("Carrying it out"), table(["Step", "Command"], cells: rows),
            text("Start with --ticket and --approved-by, so that the record of the run has this approval."),
        ]
    }

    // MARK: Blocks

    private func heading(_ title: LocalizableMessage) -> Document.Block { .heading(.text(language.text(title))) }
    private func text(_ message: LocalizableMessage) -> Document.Block { .paragraph(.text(language.text(message))) }

    private func block(_ facts: [ChangeRequestFacts.Fact]) -> Document.Block {
        .definitions(
            facts.filter { !$0.sentences.isEmpty }.map {
                (.text(language.text($0.term)), .text($0.sentences.map(language.text).joined(separator: " ")))
            }
        )
    }

    private func table(_ heads: [String], _ rows: [[String]]) -> Document.Block {
        table(heads, cells: rows.map { $0.map(ReportText.text) })
    }

    private func table(_ heads: [String], cells: [[ReportText]]) -> Document.Block {
        .table(
            Document.Table(
                caption: heads.joined(separator: ", "),
                headings: heads,
                textColumns: heads.count,
                rows: cells
            )
        )
    }

    /// Empty without items.
    private func section(_ title: LocalizableMessage, _ items: [[ReportText]]) -> [Document.Block] {
        items.isEmpty ? [] : [heading(title), .list(items)]
    }
}

extension FindingsWithSameCause {
    /// True if a workload or the API is down, cannot be reached, or loses data.
    fileprivate var isNoticedByUsers: Bool {
        let rules: [Finding.Rule] = [
            .controlPlaneQuorum, .entryPoint, .lostMajority, .sealedVault, .preemption, .localData,
        ]
        return findings.contains { $0.isOutage || rules.contains($0.rule) }
    }
}
