import ArgumentParser
import ClusterModel
import Execution
import Operations
import Reporting
import Rollout
import Support

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show a run's progress and any action required, from any terminal.",
        discussion: """
            Reads the state directory on this host. If no run is recorded there, the run stored in the cluster is \
            shown instead.

              evenkeel status
              evenkeel status --watch            until the run ends or stops
              evenkeel status --wait && evenkeel report

            Exit codes: 0 the run is active or has ended, 4 it has stopped and can be resumed, 1 failed. With --wait \
            or --watch: 0 only if all work is done, 6 some nodes were skipped, 4 the run is waiting for a window, 1 it \
            was aborted.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @OptionGroup var lookup: RunLookupOptions

    @Option(name: .customLong("run"), help: "The run ID. Defaults to the latest run.")
    var runID: String?

    @Flag(help: "Refresh the status until the run ends or stops.")
    var watch = false

    @Flag(help: "Wait until the run ends or stops, then show its status.")
    var wait = false

    @Flag(help: "List all nodes, even in a large cluster.")
    var verbose = false

    @Option(help: "Output format: text or json.")
    var output: OutputFormat = .text

    func validate() throws {
        if watch, output == .json {
            throw ValidationError("--watch cannot be used with --output json; use --wait instead")
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let context = OperationContext.terminal
            let location = records.location
            var display = LiveStatusDisplay()
            func draw(_ status: StatusOperation.Run) { if watch { display.draw(screen(status, at: context.time.now)) } }
            let result: StatusOperation.Result
            let operation = StatusOperation(location, run: runID, waitsForEnd: watch || wait)
            if var status = try await statusFromCluster(unlessAt: location, context, whileWaiting: draw) {
                status.report.manuallyDrained = await operation.manualDrains()
                result = .run(status)
            } else {
                result = try await operation.run(in: context, whileWaiting: draw)
            }
            display.erase()
            switch result {
            case .noRun(var status, let journal):
                let open = await lookup.uncordoned(
                    among: status.drainedByHand.map(\.node),
                    at: location,
                    journal: journal
                )
                status.drainedByHand.removeAll { open.contains($0.node) }
                try show(status, at: context.time.now)
            case .run(var status):
                let nodes = status.report.cordonsToConfirm
                status.report.markUncordoned(
                    await lookup.uncordoned(among: nodes, at: location, journal: status.journal)
                )
                try show(status, at: context.time.now)
            }
        }
    }

    private func statusFromCluster(
        unlessAt location: JournalLocation,
        _ context: OperationContext,
        whileWaiting: (StatusOperation.Run) -> Void
    ) async throws -> StatusOperation.Run? {
        guard var run = try await lookup.runInCluster(runID, unlessAt: location) else { return nil }
        while true {
            let status = try StatusOperation.Run(run, options: lookup.arguments(with: location), at: location)
            guard watch || wait, run.isActive else { return status }
            whileWaiting(status)
            try await context.time.sleep(until: context.time.now + .seconds(5))
            guard let next = try await lookup.runInCluster(run.id, unlessAt: location) else {
                throw CommandError("can no longer read the state of \(run.id) from the cluster")
            }
            run = next
        }
    }

    private func show(_ status: StatusOperation.Run, at now: Instant) throws {
        switch output {
        case .json: Console.printResult(try PrintableJSON.text(of: status.report))
        case .text:
            let more = status.report.maintenance.map { [""] + $0.lines(.forTerminal(), now: now) } ?? []
            Console.printStyled((screen(status, at: now).lines + more).joined(separator: "\n"))
        }
        if status.history.isStopped { throw ExitCode(ExitStatus.halted.rawValue) }
        guard watch || wait else { return }
        if status.history.timeline.awaitsWindow { throw ExitCode(ExitStatus.halted.rawValue) }
        if status.history.state == .aborted { throw ExitCode(ExitStatus.failed.rawValue) }
        if !status.history.timeline.undoneWork.isEmpty {
            throw ExitCode(ExitStatus.incomplete.rawValue)
        }
    }

    private func show(_ status: StatusOperation.NoRun, at now: Instant) throws {
        switch output {
        case .json: Console.printResult(try PrintableJSON.text(of: status))
        case .text:
            let drains = status.drainedByHand.map { "\($0.node) \($0.cause(.system(from: now), now: now))" }
            let parts = [
                ["No run is recorded here."], drains, status.maintenance?.lines(.forTerminal(), now: now) ?? [],
            ]
            let lines = parts.filter { !$0.isEmpty }.joined(separator: [""])
            Console.printStyled(lines.joined(separator: "\n"))
        }
    }

    private func screen(_ status: StatusOperation.Run, at now: Instant) -> RunStatusRenderer {
        RunStatusRenderer(
            report: status.report,
            plan: status.history.plan,
            commands: status.commands,
            now: now,
            style: .forTerminal(isVerbose: verbose, since: status.history.record.startedAt),
            start: status.history.status?.start
        )
    }
}
