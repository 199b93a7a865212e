import ArgumentParser
import Operations
import Support

struct BoardCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "board",
        abstract: "Serve a live dashboard for a run, and show the report when the run ends.",
        discussion: """
            The dashboard is read-only. It shows which nodes are in maintenance, what they are waiting for, and \
            workload health. Ctrl-C stops the dashboard, not the run.

              evenkeel board
              evenkeel run plan.json --board          with the run itself
              ssh -L 7420:127.0.0.1:7420 JUMPHOST     from your machine, by the same link
              evenkeel board --listen 0.0.0.0:7420    in plain HTTP, for trusted networks

            Exit codes: 0 stopped by a signal, 1 failed, 64 usage error.
            """
    )

    @OptionGroup var records: JournalLocationOptions

    @Option(name: .customLong("run"), help: "The run ID. Defaults to the latest run.")
    var runID: String?

    @Option(
        help: ArgumentHelp(
            "The HOST:PORT to serve the dashboard on. Defaults to port 7420 on this host.",
            valueName: "address"
        )
    )
    var listen: String?

    /// `evenkeel run --board` passes this flag when the run halts, so that its link stays valid.
    @Flag(help: .hidden)
    var afterHalt = false

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let location = records.location
            let reader = try DashboardJournalReader(
                try location.file(),
                run: runID,
                location: location,
                time: MonotonicWallClock()
            )
            try await reader.open()
            if afterHalt, let runID, let link = DashboardLink.read(of: runID, beside: try location.file()) {
                return try await link.serve(reader, beside: try location.file())
            }
            let board = try await DashboardServer.open(reader, at: listen)
            try await untilSignalled([{ try await board.run() }]) {
                Console.printNote(
                    "evenkeel: dashboard available at \(board.link) (Ctrl-C stops the dashboard, not the run)"
                )
            }
        }
    }
}
