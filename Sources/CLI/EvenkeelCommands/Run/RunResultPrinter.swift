import BackendAPI
import ClusterModel
import Config
import Execution
import Foundation
import Operations
import PlanModel
import Reporting
import Rollout
import Storage
import Support

/// Prints the result of a run that has ended or halted.
struct RunResultPrinter {
    private let choice: NewOrResumedRun
    private let context: RunBackendAndJournal
    private let launch: RunLauncher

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
            for node in await run.recordedRun.nodesOwedAfterReturn {
                Console.printNote(
                    "evenkeel: warning: the afterReturn command did not succeed for \(node); run the command manually"
                )
            }
            return try result.show(as: launch.output)
        }
        let recorded = await run.recordedRun
        let suspects = SuspectSteps(of: recorded)
        if let node = launch.request.action.nodeToUndo, case .halted(let reason) = conclusion.conclusion {
            // Only the saved options have the rules that a resume must repeat, such as the windows.
            let location = JournalLocation(stateFolder: launch.request.stateFolder)
            let commands = SuggestedCommands(location: location, journal: context.journal.file)
            return try UndoResult(of: node, in: choice.record.id, recorded, haltReason: reason)
                .show(as: launch.output, suspects: suspects, commands: commands)
        }
        let cordoned = await run.cordonedNodes
        let advice = suspects.map { HaltAdvice($0, launch.commands) }
        try await printReport(
            reservedRows: conclusion.conclusion == .finished ? 2 * cordoned.count : haltMessageRows(with: advice)
        )
        let events = try await context.journal.events(of: choice.record.id)
        let timeline = RunTimeline(choice.record, choice.plan, events: events)
        let tasks = timeline.tasks.map(\.summary)
        guard case .halted(let haltReason) = conclusion.conclusion else {
            for node in cordoned where await run.isSkipPermanent(node) {
                let uncordon = launch.commands.uncordon(node, of: choice.record.id)
                Console.printWrappedNote(
                    "evenkeel: \(node) was skipped and stays cordoned. Once it is healthy, run `\(uncordon)`"
                )
            }
            if choice.plan.request.trialPhase?.kind == .back {
                try await PodCreationDryRunCheck.runAndPrint(context.backend)
            }
            let leftOut = timeline.undoneWork
            if leftOut.isEmpty { return }
            let missing = tasks.skippedEntries.isEmpty ? "nodes" : "work"
            throw CommandError(
                "the run finished with some \(missing) left out; \(leftOut.summaryText ?? "")",
                code: .incomplete
            )
        }
        keepPageOfHaltedRun()
        let (isPaused, reason) = (timeline.state == .paused, timeline.reason ?? haltReason)
        if isPaused, recorded.haltCode == .awaitsWindow {
            return Console.printNote(
                "evenkeel: \(reason); the Evenkeel service will resume the run in the next maintenance window"
            )
        }
        if isPaused, recorded.haltCode == .lastWave {
            return Console.printNote("evenkeel: \(reason); \(launch.nextStepsMessage(cordoned: []))")
        }
        let isGate = await run.failedGate != nil
        let subject = choice.plan.request.trialOrRollback.map { "\($0) " } ?? ""
        // On a terminal, the report above this message has the reason in full.
        let isShownAbove = launch.output == .text && Console.screenHeight != nil
        let cause = isShownAbove ? reason.shortened(failures: await run.failures) : reason
        let skipHint = tasks.first { $0.state == .failed && $0.role == nil }.map {
            ". To continue without the failed step, run `\(launch.commands.skip($0.name))` before resuming"
        }
        let outcome = isPaused ? "paused safely" : "halted safely: \(cause)"
        let message =
            advice?.appended(to: "\(subject)\(outcome); \(launch.cordonedMessage(cordoned))")
            ?? "\(subject)\(outcome); \(launch.nextStepsMessage(cordoned: cordoned))"
        throw CommandError(
            message + (skipHint ?? ""),
            code: isGate ? .gate : conclusion.isInterrupted && timeline.stop?.cause != .failure ? .interrupted : .halted
        )
    }

    /// The terminal rows that the message of a halt usually takes.
    private func haltMessageRows(with advice: HaltAdvice?) -> Int {
        (launch.showsWebPage ? 5 : 3) + (advice == nil ? 0 : 4)
    }

    private func keepPageOfHaltedRun() {
        let journal = context.journal.file
        guard launch.showsWebPage, let link = DashboardLink.read(of: choice.record.id, beside: journal) else { return }
        do {
            try link.keepServing(beside: journal)
            Console.printWrappedNote(
                "evenkeel: the dashboard will stay available until the run ends (24 hours at most): \(link.url)"
            )
        } catch {
            Console.printNote("evenkeel: the dashboard has stopped (\(error)): restart it with `evenkeel board`")
        }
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
                "evenkeel: `evenkeel maintain` will retry \u{201C}\(entry.name)\u{201D} with the same playbook in the "
                    + "next window; to prevent this, set `paused: true` on that `maintenance` entry in the config file"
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
                Console.printNote("evenkeel: \(node) is no longer cordoned, but should be checked: \(reason)")
            } else {
                cordoned.append((node, reason))
            }
        }
        return cordoned
    }
}
