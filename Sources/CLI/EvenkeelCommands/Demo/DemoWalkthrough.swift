import Operations
import Simulation
import Support

/// Runs the demo's commands (plan, run, report) as a user would type them, and shows their output.
struct DemoWalkthrough: Sendable {
    let folder: DemoTemporaryDirectory
    let sshPort: Int
    /// The folder in which the run's journal is kept. Nil if it is deleted with the demo.
    let stateFolder: String?
    let runOptions: [String]

    func run() async throws {
        try await upgrade()
        try await applyBadPatch()
        Console.printNote("\n" + (try folder.summary()))
        if let stateFolder {
            Console.printNote(
                """

                The run's records were kept. To view the report, run: \
                \(ShellCommandFormatter.command(["report", "--state-dir", stateFolder]))
                """
            )
        }
    }

    private func upgrade() async throws {
        Console.printNote("A simulated cluster of 12 nodes in 3 zones is up.")
        Console.printNote("The upgrade playbook, upgrade.yaml, is in a temporary directory.")
        Console.printNote("The demo now runs these commands in that directory, as you would:\n")
        let target = ["--to", "1.36.2", "--playbook", "upgrade.yaml", "--max-out", "3"]
        let state = stateFolder.map { ["--state-dir", $0] } ?? []
        try await step(["plan", "upgrade"] + target + ["--save", "plan.json"])
        Console.printNote(
            """
            \nBy default, work on a node begins as soon as it is safe, even before its planned wave, so a run may \
            finish sooner.
            """
        )
        try await step(["run", "plan.json", "--board"] + runOptions + state)
        try await step(["report", "--output", "json"] + state, into: "report.json")
        try folder.verifyReport(returned: 12)
    }

    /// This run has its own state folder, so that the kept record ends with the upgrade.
    private func applyBadPatch() async throws {
        Console.printNote(
            """
            \nNext, the demo applies a bad patch. The patch exits 0 and the node stays Ready, but no pod can start on \
            the node.
            """
        )
        Console.printNote("The run halts at the first node and rolls that node back.\n")
        try folder.writeSettings(port: sshPort, more: "timeouts: {nodeReady: 15s}")
        let workers = ["--selector", "!node-role.kubernetes.io/control-plane", "--max-out", "3"]
        try await step(["plan", "maintenance", "--playbook", "patch.yaml"] + workers + ["--save", "patch.json"])
        try await step(["run", "patch.json", "--state-dir", "patch"] + runOptions, mayFail: true)
        try await step(["report", "--output", "json", "--state-dir", "patch"], into: "report.json")
        try folder.verifyReport(returned: nil)
    }

    private func step(_ arguments: [String], into file: String? = nil, mayFail: Bool = false) async throws {
        if file == nil { Console.printNote("$ \(ShellCommandFormatter.command(arguments))") }
        let output = file.map(folder.path)
        let allArguments = LogDestination.childArguments + arguments
        let succeeded = try await DemoSubprocess.runEvenkeel(allArguments, in: folder.root, output: output)
        if !succeeded, !mayFail { throw CommandError("the demo ended early because `evenkeel \(arguments[0])` failed") }
    }
}
