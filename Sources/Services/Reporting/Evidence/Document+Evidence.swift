import ClusterModel
import PlanModel
import Rollout

extension Document {
    /// The page for an auditor.
    mutating func add(_ evidence: [NodeEvidence], of report: AvailabilityReport) {
        (title, layout) = ("Evidence of maintenance", .evidence)
        summary = Self.summary(of: evidence, report)
        let nodes = Table(
            caption: "Nodes",
            headings: NodeEvidence.headings,
            textColumns: 6,
            rows: evidence.map(\.cells)
        )
        let runs = Dictionary(grouping: evidence, by: \.run).sorted { $0.key < $1.key }.map(\.value)
        sections = [
            .init(title: "Nodes", blocks: nodes.blocks),
            .init(title: "Machine changes", blocks: runs.flatMap(Self.changes)),
            .init(title: "What this record shows", blocks: [.definitions(Self.limits)]),
        ]
    }

    /// The same for a terminal. Each maintenance gets a paragraph, so that no column is cut.
    mutating func useParagraphs(for evidence: [NodeEvidence]) {
        sections = evidence.map { entry in
            let cells = zip(NodeEvidence.headings, entry.cells).dropFirst().map {
                ReportText.list([.text($0), $1], separator: ": ")
            }
            let versions = entry.versions.filter {
                $0.kind == .firmwareBoot || $0.kind != .kernel && $0.before != $0.after
            }.map {
                ReportText.text($0.text)
            }
            return Section(blocks: [.heading(entry.cells[0])] + (cells + versions).map { .paragraph($0) })
        }
    }

    private static func summary(of evidence: [NodeEvidence], _ report: AvailabilityReport) -> [ReportText] {
        let counts = evidence.map(\.result).withoutRepeats.map { result -> ReportText in
            .list([.words(result.word), .verbatim(String(evidence.count { $0.result == result }))], separator: " ")
        }
        var lines: [ReportText] = [
            evidence.isEmpty
                ? "No maintenance is recorded in this period." : "Node maintenance results: \(ReportText.list(counts))."
        ]
        let unapproved = evidence.count { $0.wasWorkedOn && $0.approvals.allSatisfy(\.approvers.isEmpty) }
        if unapproved > 0 { lines.append("Node maintenance operations without a recorded approver: \(unapproved).") }
        let others = Set(report.nodes.map(\.node)).subtracting(evidence.map(\.node)).sorted()
        if !others.isEmpty {
            lines.append("Nodes not included in any run in this period: \(ReportText.names(others, limit: 50)).")
        }
        if let missing = report.missingRuns {
            lines.append("Runs deleted from the history and missing from these figures: \(missing).")
        }
        return lines
    }

    /// The machines of a run that have the same changes share a table.
    private static func changes(ofRun evidence: [NodeEvidence]) -> [Block] {
        let byChanges = Dictionary(grouping: evidence) { $0.versions }
        return evidence.map(\.versions).withoutRepeats.filter { !$0.isEmpty }.flatMap { changes -> [Block] in
            let rows = changes.map { change -> [ReportText] in
                [
                    change.name.map(ReportText.name) ?? .words(change.kind.title), .name(change.before ?? "—"),
                    .name(change.after ?? "—"),
                ]
            }
            let nodes = ReportText.names(byChanges[changes, default: []].map(\.node), limit: .max)
            let table = Table(
                caption: "Machine changes",
                headings: ["Name", "Before", "After"],
                textColumns: 3,
                rows: rows
            )
            return [.heading(nodes.with(.name(evidence[0].run))), .table(table)]
        }
    }

    private static let limits: [(term: ReportText, meaning: ReportText)] = [
        (
            "Approval",
            "If a run was started by a signed order, the site's agent verified the approvers' signatures. All other approver names and tickets were entered by the operator and are unverified."
        ),
        ("Versions", "Each machine was checked before and after maintenance. Changes outside a run are not recorded."),
    ]
}

extension NodeEvidence {
    var wasWorkedOn: Bool { [.done, .failed, .unfinished].contains(result) || changes != nil }
    var versions: [MachineChange] { changes?.filter { $0.kind != .reboot } ?? [] }
    var packageCount: Int? { changes.map { Set($0.filter { $0.kind == .package }.compactMap(\.name)).count } }

    /// The kernel before the first maintenance in the run, and after the last one.
    var kernel: (before: String?, after: String?) {
        let kernels = versions.filter { $0.kind == .kernel }
        return (kernels.first?.before, kernels.last?.after)
    }

    static let headings = ["Node", "When", "Done by", "Approval", "Result", "Kernel and packages"]

    var cells: [ReportText] {
        let what: [ReportText?] = [
            .message(work), playbook.map(ReportText.name),
            method == .inPlace ? .message(MaintenanceMethod.inPlace.text) : nil,
        ]
        let approval: ReportText =
            approvals.isEmpty ? "not recorded" : .list(approvals.map { .message($0.text) }, separator: "; ")
        let style: TextStyle = [.done: .good, .notNeeded: .plain, .failed: .bad][result] ?? .warning
        let time = ReportText.time(from).with("until \(ReportText.time(to))")
        let when: ReportText = result == .notStarted ? .verbatim("—") : time
        let who: ReportText = result == .notStarted ? .verbatim("—") : .names(users)
        let remarks = ([reason].compactMap(\.self) + (incidents ?? [])).map(ReportText.message)
        return [
            ReportText.name(node).with(.list(what.compactMap(\.self))), when, who.with(.name(run)),
            approval.with(schedule.map { "schedule \(name: $0)" }),
            ReportText.result(.words(result.word), style).with(remarks.isEmpty ? nil : .list(remarks, separator: "; ")),
            versionsCell,
        ]
    }

    private var versionsCell: ReportText {
        guard let packageCount else { return wasWorkedOn ? "not recorded" : .verbatim("—") }
        let kernels = [kernel.before, kernel.after].compactMap(\.self).withoutRepeats.map(ReportText.name)
        return ReportText.list(kernels, separator: " → ").with("changed packages: \(packageCount)")
    }
}

extension NodeEvidence.Result {
    var word: String {
        switch self {
        case .notNeeded: "not needed"
        case .notStarted: "not started"
        case .done, .failed, .skipped, .unfinished: rawValue
        }
    }
}
