import ArgumentParser
import ClusterModel
import Config
import Desk
import Operations
import Orders
import Reporting
import Support

struct WorkOrderDeliverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deliver",
        abstract: "Deliver a signed order to its sites' directories, stage by stage.",
        discussion: """
            A stage starts once all sites in earlier stages are done, have stayed healthy for the order's wait period, \
            and are still reporting. If a site may have started and Evenkeel cannot confirm that it is healthy, all \
            other sites wait. Rerun this command, for example every ten minutes, until all sites are done.

            Note that --dry-run also delivers the order, so it replaces any earlier order that a site has not started.

              evenkeel order deliver up.order --reports reports --to orders --dry-run
              evenkeel order deliver up.order --reports reports --to orders

            An order without stages, such as a stop, is delivered to all its sites at once. Repeat the command to see \
            which sites have confirmed it. After a `pause`, a site can start again only once it has confirmed the \
            `resume`.

            Exit codes: 0 written, waiting or done; 1 failed, a site needs attention or would reject the order, or a \
            site has not yet confirmed a stop; 64 usage error.
            """
    )

    @Argument(help: "The signed order.", completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp("The reports directory, with one subdirectory per site.", valueName: "dir"),
        completion: .directory
    )
    var reports: String

    @Option(
        help: ArgumentHelp("The directory to write orders to, with one subdirectory per site.", valueName: "dir"),
        completion: .directory
    )
    var to: String

    @Flag(help: "Have every site create its plan and report whether it is ready, without starting a run.")
    var dryRun = false

    @Option(
        help: "A file that lists each site's signing key. Reports not signed with the listed key are rejected.",
        completion: .file()
    )
    var signers: String?

    @Option(
        help: ArgumentHelp(
            """
            Hold a site back and let later stages proceed without it. Use SITE for no end date, SITE=YYYY-MM-DD to \
            postpone through that day, or SITE=now to end the postponement. The setting persists between invocations.
            """,
            valueName: "site"
        )
    )
    var postpone: [String] = []

    @OptionGroup var desk: DeskOptions

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let (source, now) = (try WorkOrderFile(file), MonotonicWallClock().now)
            let order = source.order
            try source.requireSignature()
            if order.staged == nil, dryRun || !postpone.isEmpty {
                throw CommandError(
                    """
                    \(dryRun ? "--dry-run" : "--postpone") works only for orders that define rollout stages, and this \
                    order has none; remove the option
                    """,
                    code: .usage
                )
            }
            let found = try await desk.reports(in: reports, signers: signers, now: now)
            let statuses = found.statuses(now: now)
            var delivery = OrderDelivery(source, to: to, desk: desk.folder, now: now)
            let screen: DeliveryScreen
            if order.staged == nil {
                screen = DeliveryScreen(source, try await delivery.deliverToAll(statuses), sites: found.siteNames)
            } else {
                let decision = try await delivery.deliverNextStage(
                    statuses,
                    isDryRun: dryRun,
                    postponements: postponements(in: order)
                )
                screen = DeliveryScreen(source, decision, reports: reports)
            }
            Console.writeOutput(screen.text)
            for problem in found.unsigned.values.sorted() + found.unreadableSites + delivery.writeErrors.withoutRepeats
            {
                Console.printNote("evenkeel: \(problem)")
            }
            if let problem = delivery.recordProblem {
                Console.printNote("evenkeel: cannot record this delivery: \(problem)")
            }
            if screen.needsAttention || !delivery.writeErrors.isEmpty { throw ExitCode.failure }
        }
    }

    private func postponements(in order: WorkOrder) throws -> [String: Instant] {
        let names = order.sites?.map(\.name) ?? []
        var ends: [String: Instant] = [:]
        for text in postpone {
            let parts =
                names.contains(text)
                ? [text] : text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
            guard names.contains(parts[0]) else {
                let fix = SpellingSuggestion.nearest(to: parts[0], in: names).map { "did you mean \($0)?" }
                throw CommandError(
                    "--postpone '\(text)' does not match any site in \(file); \(fix ?? "list the order's sites with `evenkeel order show`")",
                    code: .usage
                )
            }
            guard
                let end = parts.count == 1
                    ? order.notAfter : parts[1] == "now" ? Instant(milliseconds: 0) : Instant(deadline: parts[1])
            else {
                throw CommandError(
                    "--postpone '\(text)' has a missing or invalid date: use the form \(parts[0])=2027-06-30",
                    code: .usage
                )
            }
            if end > order.notAfter {
                Console.printNote(
                    "evenkeel: warning: the order expires at \(order.notAfter), before the postponement ends"
                )
            }
            if ends.updateValue(end, forKey: parts[0]) ?? end != end {
                throw CommandError(
                    "--postpone '\(text)' conflicts with an earlier --postpone for \(parts[0]): specify only one date",
                    code: .usage
                )
            }
        }
        return ends
    }
}
