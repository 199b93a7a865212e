import ClusterModel
import Desk
import Operations
import Orders
import Reporting

/// What `evenkeel order deliver` prints.
struct DeliveryScreen {
    private(set) var text = ""
    /// True if the command must end with exit code 1.
    private(set) var needsAttention = false

    private static let maxLogLines = 15
    private static let purposes: [WorkOrder.Action: String] = [
        .resume: "retry", .undo: "run the playbook's `undo`, and return the node to service",
        .skip: "continue without the node",
    ]

    /// Shows an order without stages.
    ///
    /// - Parameter sites: the names of all sites in the folder of reports.
    init(_ file: WorkOrderFile, _ receipts: [OrderReceipt], sites: [String]) {
        var (written, confirmed, refusals) = ([String](), [String](), [String]())
        for receipt in receipts {
            switch receipt.state {
            case .written: written.append(receipt.site)
            case .confirmed: confirmed.append(receipt.site)
            case .refused(let reason):
                refusals.append("\(receipt.site) needs attention because it did not execute the order: \(reason)")
            case .wouldBeRefused(let reason):
                refusals.append("\(receipt.site) needs attention because it would reject the order: \(reason)")
            }
        }
        if file.order.isStopOfAllSites {
            for site in sites where !receipts.contains(where: { $0.site == site }) {
                refusals.append(
                    "\(site) will not receive this stop order, because the order was created without a valid report from that site. Fetch a report from the site, then recreate the order"
                )
            }
        }
        if !confirmed.isEmpty { add("\(file.path): confirmed by \(confirmed.joined(separator: ", "))") }
        if !written.isEmpty {
            add("\(file.path): delivered to \(written.joined(separator: ", ")), awaiting confirmation.")
            add("Rerun this command when new reports arrive.")
        }
        for line in refusals { add(line) }
        needsAttention = !refusals.isEmpty || file.order.action.isStopOrder && !written.isEmpty
    }

    /// Shows an order with stages.
    ///
    /// - Parameter reports: the folder of all reports, for the suggested commands.
    init(_ file: WorkOrderFile, _ decision: StageDecision, reports: String) {
        needsAttention = !decision.isDone && (decision.hold != nil || decision.sites.contains(where: \.needsPerson))
        for line in Self.summary(of: decision, file.order) { add(line) }
        let hasWindows = decision.sites.contains { $0.status?.nextWindow != nil }
        var table = TextTable(
            [.name("SITE"), .right("STAGE"), .left("STATE")] + (hasWindows ? [.left("NEXT WINDOW")] : [])
        )
        for site in decision.sites {
            let window = site.status?.nextWindow?.text.description ?? ""
            table.add(
                [
                    .init(site.recipient.name), .init("\(site.recipient.stage)"),
                    .init("\(site.state)", site.needsPerson ? .bad : .plain),
                ]
                    + (hasWindows ? [.init(window)] : [])
            )
        }
        text += "\n" + table.render(width: Console.resultWidth, color: Console.usesColor)
        if decision.sites.contains(where: { !$0.reasons.isEmpty }) { text += "\n" }
        for site in decision.sites {
            for reason in site.reasons {
                add("\(site.recipient.name)\(site.needsPerson ? " needs attention" : ""): \(reason)")
            }
        }
        for site in decision.sites { addChoices(at: site, of: file, reports: reports) }
    }

    private static func summary(of decision: StageDecision, _ order: WorkOrder) -> [String] {
        let (title, again) = (order.staged?.title ?? "", "Rerun this command when new reports arrive.")
        let postponed = decision.sites.filter(\.isPostponed).map(\.recipient.name)
        if decision.isDone {
            return [
                "\(title): "
                    + (postponed.isEmpty
                        ? "all sites are done."
                        : "only postponed sites are left: \(postponed.joined(separator: ", ")).")
            ]
        }
        if let hold = decision.hold { return ["The rollout of \(title) is STOPPED, and no site can start: \(hold)."] }
        guard decision.isDryRun else {
            return ["\(title): stage \(decision.stage) of \(order.stageCount) is cleared to start.", again]
        }
        let isReady = decision.readyCount == decision.sites.count
        return [
            "\(title) (dry run): \(decision.readyCount) of \(decision.sites.count) sites ready.",
            isReady ? "To start the rollout, rerun without --dry-run." : again,
        ]
    }

    /// Adds the log of a site's failed nodes, and the orders that can continue its run.
    private mutating func addChoices(at site: StagedSite, of file: WorkOrderFile, reports: String) {
        guard let status = site.status, !site.waysToContinue.isEmpty else { return }
        let choices = site.waysToContinue.flatMap { action, nodes in
            let words =
                ["evenkeel", "order", "make", file.path, "--action", action.rawValue]
                + nodes.flatMap { ["--node", $0] }
                + ["--reports", "\(reports)/\(status.site)", "--file", "\(action.rawValue).order"]
            return [
                "  \(Self.purposes[action] ?? ""):",
                "    \(words.map(ShellCommandFormatter.quoted).joined(separator: " "))",
            ]
        }
        let failures = status.failureLines(maxLogLines: Self.maxLogLines)
        let lines =
            (failures.isEmpty ? [] : [""] + failures) + [
                "", "To continue the run at \(status.site), create, sign and deliver one of these orders:",
            ] + choices
        // A command or a log must not be wrapped.
        text += lines.map { TerminalText.sanitized($0) + "\n" }.joined()
    }

    private mutating func add(_ line: String) {
        let plain = TerminalText.sanitized(line)
        text +=
            (Console.liveTerminal().map { TerminalParagraph.wrapped(plain, width: $0.columns, indent: 2) } ?? plain)
            + "\n"
    }
}
