import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Operations
import Planning
import Reporting
import Rollout
import Storage
import Support

/// Prints the result of a run that has ended or halted.
struct RunResultPrinter {
    private let choice: NewOrResumedRun
    private let context: RunBackendAndJournal
    private let launch: RunLauncher

    /// The terminal rows that the message of a halt usually takes.
    private var haltMessageRows: Int { launch.showsWebPage ? 5 : 3 }

    init(_ choice: NewOrResumedRun, _ context: RunBackendAndJournal, _ launch: RunLauncher) {
        (self.choice, self.context, self.launch) = (choice, context, launch)
    }

    /// Prints the run's report.
    func printReport(reservedRows: Int = 0) async throws {
        let report = try await RunReportLoader.report(
            on: choice.record,
            choice.plan,
            from: context.journal,
            observationsBeside: context.journal.file,
            at: MonotonicWallClock().now
        )
        try report.show(as: launch.output, reservedRows: reservedRows)
    }

    /// Prints how the run has ended, or why it has halted.
    ///
    /// - Throws: ``CommandError`` with the exit code of a run that did not finish.
    func printResult(_ conclusion: RunExitResult, of run: RunExecutor) async throws {
        if case .aborted = conclusion.conclusion {
            let result = AbortResult(
                choice.record.id,
                cordonedNodes: await stillCordoned(await run.nodesLeftCordoned),
                commands: launch.commands
            )
            warnOfNextWindow()
            return try result.show(as: launch.output)
        }
        let cordoned = await run.cordonedNodes
        try await printReport(
            reservedRows: conclusion.conclusion == .finished ? 2 * cordoned.count : haltMessageRows
        )
        let events = try await context.journal.events(of: choice.record.id)
        let tasks = BetweenWavesTaskExecutionHistory.all(of: choice.plan, events, isRunning: false).map(\.summary)
        guard case .halted(let reason) = conclusion.conclusion else {
            for node in cordoned where await run.isSkipPermanent(node) {
                let uncordon = launch.commands.uncordon(node, of: choice.record.id)
                Console.printWrappedNote(
                    "evenkeel: \(node) was skipped, and stays cordoned. When it is healthy: `\(uncordon)`"
                )
            }
            if choice.plan.request.trialPhase?.kind == .back {
                try await PodCreationDryRunCheck.runAndPrint(context.backend)
            }
            let leftOut = SkippedNodeEntry.all(of: choice.plan, events) + tasks.skippedEntries
            guard launch.failsOnSkippedNodes, !leftOut.isEmpty else { return }
            let missing = tasks.skippedEntries.isEmpty ? "nodes" : "its work"
            throw CommandError("finished, but not with all \(missing); \(leftOut.summaryText ?? "")", code: .incomplete)
        }
        keepPageOfHaltedRun()
        if await run.awaitsWindow {
            return Console.printNote("evenkeel: \(reason); the service continues the run then")
        }
        if await run.isDoneForNow {
            return Console.printNote("evenkeel: \(reason); \(launch.nextStepsMessage(cordoned: []))")
        }
        let isGate = await run.failedGate != nil
        let subject = choice.plan.request.trialOrRollback.map { "\($0) " } ?? ""
        let nextSteps = launch.nextStepsMessage(cordoned: cordoned)
        // On a terminal, the report above this message has the reason in full.
        let isShownAbove = launch.output == .text && Console.screenHeight != nil
        let cause = isShownAbove ? reason.shortened(failures: await run.failures) : reason
        let skipHint = tasks.first { $0.state == .failed && $0.role == nil }.map {
            "; to continue without the step, first run `\(launch.commands.skip($0.name))`"
        }
        let outcome = await run.isPaused ? "paused safely" : "halted safely: \(cause)"
        throw CommandError(
            "\(subject)\(outcome); \(nextSteps)\(skipHint ?? "")",
            code: isGate ? .gate : conclusion.isInterrupted ? .interrupted : .halted
        )
    }

    private func keepPageOfHaltedRun() {
        let journal = context.journal.file
        guard launch.showsWebPage, let link = DashboardLink.read(of: choice.record.id, beside: journal) else { return }
        do {
            try link.keepServing(beside: journal)
            Console.printWrappedNote("evenkeel: the page stays until the run ends, for a day at most: \(link.url)")
        } catch { Console.printNote("evenkeel: the page has ended (\(error)): open it again with `evenkeel board`") }
    }

    /// Warns that `evenkeel maintain` will use the aborted run's playbook again in the next window. The user might have
    /// aborted because the playbook does harm.
    private func warnOfNextWindow() {
        func name(_ file: String) -> String { URL(filePath: file).deletingPathExtension().lastPathComponent }
        guard launch.request.rules.startSettings.maintenance == nil,
            let playbook = choice.plan.playbook.map({ name($0.file) })
        else {
            return
        }
        for entry in launch.request.settings.maintenance
        where !entry.isPaused && name(entry.playbook) == playbook {
            Console.printNote(
                "evenkeel: `maintain` will try \(entry.name) again in its next window, with the same playbook; "
                    + "to prevent that, set `paused: true` in its entry under `maintenance`"
            )
        }
    }

    /// Returns the nodes in `left` that are still cordoned. For each other node, prints a note that asks the user to
    /// check it.
    private func stillCordoned(
        _ left: [(node: String, reason: LocalizableMessage)]
    ) async -> [(node: String, reason: LocalizableMessage)] {
        var cordoned: [(node: String, reason: LocalizableMessage)] = []
        for (node, reason) in left {
            if let seen = await tryOrLog({ try await context.backend.readNode(node) }), !seen.unschedulable {
                Console.printNote("evenkeel: \(node) is not cordoned any more, but check it: \(reason)")
            } else {
                cordoned.append((node, reason))
            }
        }
        return cordoned
    }
}
