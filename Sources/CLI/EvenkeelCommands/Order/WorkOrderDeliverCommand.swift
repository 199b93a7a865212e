import ArgumentParser
import ClusterModel
import Operations
import RemoteAgent
import Reporting
import Support

struct WorkOrderDeliverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deliver",
        abstract: "Puts a signed order into the folders of its sites, stage by stage.",
        discussion: """
            A stage may start when all sites before it are done, have stayed healthy for the order's wait, and still \
            report. Repeat the command until all sites are done, for example every ten minutes from a timer. An order \
            without stages, such as a stop, goes to all its sites at once.

              evenkeel order deliver up.order --reports reports --to orders --dry-run
              evenkeel order deliver up.order --reports reports --to orders

            Exit codes: 0 delivered, waiting or done, 1 failed or a site needs you, 64 wrong usage.
            """
    )

    @Argument(help: "The signed order.", completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp("The folder that has one subfolder of reports for each site.", valueName: "folder"),
        completion: .directory
    )
    var reports: String

    @Option(
        help: ArgumentHelp("The folder that gets one subfolder of orders for each site.", valueName: "folder"),
        completion: .directory
    )
    var to: String

    @Flag(help: "All sites only plan, and report whether they are ready. None starts.")
    var dryRun = false

    @Option(
        help: "Accept only reports that are signed with the key that this file lists for their site.",
        completion: .file()
    )
    var signers: String?

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let source = try WorkOrderFile(file)
            let (order, now) = (try source.order(), MonotonicWallClock().now)
            try source.requireSignature()
            let found = try await RemoteSiteReportFolder(ofSitesIn: reports, signers: signers, now: now)
            let statuses = RemoteSiteStatus.all(found.reports, unsigned: Set(found.unsigned.keys), now: now)
            let delivery = try OrderDelivery(source, to: to)
            guard let work = order.staged else {
                if dryRun {
                    throw CommandError("--dry-run: needs an order with stages: remove this option", code: .usage)
                }
                return Console.printResult(
                    "\(file): delivered to \(try delivery.deliverToAll(statuses).joined(separator: ", "))"
                )
            }
            let decision = try delivery.deliverNextStage(statuses, isDryRun: dryRun, now: now)
            Console.printResult("\(work.title): \(Self.summary(of: decision, stages: order.stageCount))\n")
            Console.writeOutput(Self.details(of: decision))
            if !decision.isDone, decision.hold != nil || decision.sites.contains(where: \.needsPerson) {
                throw ExitCode.failure
            }
        }
    }

    private static func summary(of decision: StageDecision, stages: Int) -> String {
        if decision.isDone { return "all sites are done." }
        if let hold = decision.hold { return "STOPPED, no site may start: \(hold)." }
        let state =
            decision.isDryRun
            ? "dry run, \(decision.readyCount) of \(decision.sites.count) sites are ready"
            : "stage \(decision.stage) of \(stages) may start"
        let isReady = decision.isDryRun && decision.readyCount == decision.sites.count
        return "\(state).\n"
            + (isReady ? "Start it without --dry-run." : "Repeat this command when new reports have arrived.")
    }

    private static func details(of decision: StageDecision) -> String {
        var table = TextTable([.name("SITE"), .right("STAGE"), .left("STATE")])
        for site in decision.sites {
            table.add([
                .init(site.recipient.name), .init("\(site.recipient.stage)"),
                .init("\(site.state)", site.needsPerson ? .bad : .plain),
            ])
        }
        let lines = decision.sites.flatMap { site in
            site.reasons.map { reason in
                let text = TerminalText.sanitized(
                    "\(site.recipient.name)\(site.needsPerson ? " needs you" : ""): \(reason)"
                )
                return
                    (Console.liveTerminal().map { TerminalParagraph.wrapped(text, width: $0.columns, indent: 2) }
                    ?? text) + "\n"
            }
        }
        return table.render(width: Console.resultWidth, color: Console.usesColor) + (lines.isEmpty ? "" : "\n")
            + lines.joined()
    }
}
