import ArgumentParser
import ClusterModel
import Execution
import Rollout
import Storage
import Support

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Shows the progress of a run and what it needs from you, also from another terminal.",
        discussion: """
            Reads only the state folder on this machine. It does not contact the run or the cluster.

              evenkeel status
              evenkeel status --watch            until the run ends or stops
              evenkeel status --wait && evenkeel report

            Exit codes: 0 the run is active or has ended, 4 it has stopped and can be resumed, 1 failed; with --wait \
            or --watch also 1 if the run was aborted.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @Option(name: .customLong("run"), help: "The run; by default the last one.")
    var runID: String?

    @Flag(help: "Refresh the status until the run ends or stops.")
    var watch = false

    @Flag(help: "Wait until the run ends or stops, then show it.")
    var wait = false

    @Flag(help: "List all nodes, also of a big cluster.")
    var verbose = false

    @Option(help: "text or json.")
    var output: OutputFormat = .text

    func validate() throws {
        if watch, output == .json {
            throw ValidationError("--watch draws on a terminal: use --wait with --output json")
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let maintenance = try maintenanceStatus()
            if let maintenance, try await hasNoRun() { return try show(only: maintenance) }
            let journal = try records.location.journal()
            let runs = try await journal.runs()
            let record = try JournalLocation.pick(runID, of: runs, in: journal.file)
            let commands = SuggestedCommands(location: records.location, journal: journal.file)
            var history: RunHistory
            var display = LiveStatusDisplay()
            while true {
                history = try await RunHistory.read(record, from: journal, isLast: record.id == runs.first?.id)
                guard watch || wait, history.processID != nil else { break }
                if watch { display.draw(screen(history, commands)) }
                try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + .seconds(1))
            }
            display.erase()
            let drained = await ManualDrainHistory.cordonedNodes(beside: journal.file)
            switch output {
            case .json:
                var report = RunStatusReport(history, commands, drained)
                report.maintenance = maintenance
                Console.printResult(try Console.json(report))
            case .text:
                let more = maintenance.map { [""] + $0.lines(.forTerminal(), now: MonotonicWallClock().now) } ?? []
                Console.printStyled((screen(history, commands, drained).lines + more).joined(separator: "\n"))
            }
            if history.isStopped { throw ExitCode(ExitStatus.halted.rawValue) }
            if watch || wait, history.state == .aborted { throw ExitCode(ExitStatus.failed.rawValue) }
        }
    }

    /// Returns the journal of the given state folder or cluster. The file need not exist.
    ///
    /// If neither is given, returns this computer's only journal. Nil if it has none or several.
    private func journalFile() throws -> String? {
        if records.state != nil || records.clusterName != nil {
            return try StateFolder.journalPath(
                state: records.state,
                cluster: ClusterIdentity(records.clusterName ?? "")
            )
        }
        let all = StateFolder.journalPaths(state: nil)
        return all.count == 1 ? all[0] : nil
    }

    private func maintenanceStatus() throws -> UnattendedMaintenanceStatus? {
        guard let file = try journalFile() else { return nil }
        return try UnattendedMaintenanceStatus(
            MaintenanceStateFiles(in: StateFolder.folder(of: file)),
            now: MonotonicWallClock().now
        )
    }

    private func hasNoRun() async throws -> Bool {
        guard runID == nil, let file = try journalFile() else { return false }
        return try await RunHistory.last(in: file) == nil
    }

    /// Shows the status of unattended maintenance when no run is recorded. It might explain why no run has started.
    private func show(only maintenance: UnattendedMaintenanceStatus) throws {
        switch output {
        case .json: Console.printResult(try Console.json(["maintenance": maintenance]))
        case .text:
            let lines =
                ["No run is recorded here.", ""] + maintenance.lines(.forTerminal(), now: MonotonicWallClock().now)
            Console.printStyled(lines.joined(separator: "\n"))
        }
    }

    private func screen(
        _ history: RunHistory,
        _ commands: SuggestedCommands,
        _ drained: [ManualDrainHistory.CordonedNode] = []
    ) -> RunStatusRenderer {
        RunStatusRenderer(
            report: RunStatusReport(history, commands, drained),
            plan: history.plan,
            commands: commands,
            now: MonotonicWallClock().now,
            style: .forTerminal(isVerbose: verbose, since: history.record.startedAt),
            start: history.status?.start
        )
    }
}
