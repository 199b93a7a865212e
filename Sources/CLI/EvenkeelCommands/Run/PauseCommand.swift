import ArgumentParser
import Execution
import Operations
import Storage
import Support

struct PauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause",
        abstract: "Safely pause the run on this host, like the first Ctrl-C.",
        discussion: """
            Nodes already in maintenance are allowed to finish, nodes that were only drained are uncordoned, and \
            nothing new starts. Continue later with `evenkeel resume`. Until then, `evenkeel maintain` and `evenkeel \
            agent` start no work, even if the run was only waiting for the next maintenance window.

              evenkeel pause
              evenkeel pause --wait

            Exit codes: 0 the run received the request (with --wait: it has halted), 1 no run is active.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @Flag(help: "Wait until the run has halted.")
    var wait = false

    /// Who requested the pause. `evenkeel agent` passes the number of the remote instruction, such as `order 12`.
    @Option(help: .hidden)
    var by: String?

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let location = records.location
            let file = try location.file()
            let files = MaintenanceStateFiles(in: StateFolder.folder(of: file))
            guard let activeRun = ActiveRunStopper(journal: file) else {
                return try await pauseWaitingRun(in: file, files)
            }
            try activeRun.requestStop(by: by ?? CurrentUser.name)
            Console.printResult(
                "the run (process \(activeRun.process)) is pausing: follow its progress with `evenkeel status`"
            )
            for line in activeRun.unfinishedSteps(SuggestedCommands(location: location, journal: file)) {
                Console.printResult("the run is \(line)")
            }
            if wait { try await activeRun.waitUntilStopped() }
        }
    }

    /// Records a pause for a run that is not executing right now. Otherwise `evenkeel maintain` or `evenkeel agent`
    /// would resume it automatically.
    private func pauseWaitingRun(in file: String, _ files: MaintenanceStateFiles) async throws {
        let last = try await RunHistory.last(in: file)?.summary
        guard let last, last.stopCause != nil, try files.readRecord() != nil else {
            let hint =
                files.lastCheck == nil
                ? ""
                : """
                . To pause scheduled maintenance, set `paused: true` on the `maintenance` entry in the config file
                """
            throw CommandError("no run is active on this host (see `evenkeel status`)\(hint)")
        }
        try files.requestPause(by: by ?? CurrentUser.name)
        Console.printResult(
            "\(last.id) is paused: no maintenance will start until you run `evenkeel resume` or `evenkeel abort`"
        )
    }
}
