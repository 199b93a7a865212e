import ArgumentParser
import ClusterModel
import Execution
import Operations
import PlanModel
import Rollout
import Storage
import Support

struct LogsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "logs",
        abstract: "Print the output of a node's playbook steps, including a step that is still running.",
        discussion: """
            Shows output from the latest run that includes the node. The state directory on this host keeps up to 16 \
            MiB per step for the last 20 runs, with secrets removed. If no run is recorded there, the result of each \
            step is read from the cluster.

              evenkeel logs worker-3
              evenkeel logs worker-3 -f          until the node is done, or the run stops

            `evenkeel history show NODE` also lists the node's other events, across all runs.
            """
    )

    @Argument(help: "The name of a node, an external etcd or control-plane host, or a run-once playbook step.")
    var node: String

    @Flag(name: .shortAndLong, help: "Stream new output until the node is done or the run stops.")
    var follow = false

    @Option(name: .customLong("run"), help: "The run ID. Defaults to the latest run that includes this node.")
    var runID: String?

    @OptionGroup var records: JournalLocationOptions

    @OptionGroup var lookup: RunLookupOptions

    private static let pollInterval: Duration = .milliseconds(500)

    func run() async throws {
        try await CommandErrorHandler.reporting {
            let location = records.location
            if let run = try await lookup.runInCluster(runID, unlessAt: location) { return try printLog(of: run) }
            let journal = try location.journal()
            let runs = try await journal.runs()
            let history = try findRun(among: runs, in: journal.file)
            let isLast = history.record.id == runs.first?.id
            if !isLast, runID == nil {
                Console.printNote(
                    "evenkeel: \(node) was not part of the latest run, so this output is from \(history.record.id)"
                )
            }
            try await printLog(of: history, from: journal, isLast: isLast)
        }
    }

    private func printLog(of run: RunInCluster) throws {
        let history = try run.history()
        _ = try findRun(among: [history.record], in: "the cluster")
        var log = NodeStepLog(of: node, clock: .system(from: history.record.startedAt))
        let lines = history.events.flatMap { log.lines(for: $0) }
        if !lines.isEmpty { Console.printResult(lines.joined(separator: "\n")) }
        Console.printNote(
            """
            evenkeel: showing the step results of \(run.id) that are stored in the cluster; the full output is \
            available only on \(run.user)
            """
        )
    }

    /// Returns the history of the run to show, still without its events.
    private func findRun(among runs: [RunMetadata], in file: String) throws -> RunHistory {
        let chosen = try JournalLocation.pick(runID, of: runs, in: file)
        for record in runID == nil ? runs : [chosen] {
            let plan = try ParsedPlanWithRawJSON(of: record).plan
            if plan.nodes.contains(node) || plan.tasks.contains(where: { $0.name == node }) {
                return RunHistory(record, plan)
            }
        }
        let place = runID.map { "is not in the plan of \($0)" } ?? "is not in any recorded run"
        throw CommandError("\(node) \(place): list the nodes with `evenkeel status --verbose`")
    }

    private func printLog(of start: RunHistory, from journal: SQLiteJournal, isLast: Bool) async throws {
        var history = start
        let folder = StepLogFolder(of: history.record.id, beside: journal.file)
        var log = NodeStepLog(of: node, clock: .system(from: history.record.startedAt), folder: folder)
        var position = JournalReaderPosition()
        var isEmpty = true
        while true {
            // The journal is read last, so that it has everything that happened before the other two reads.
            let process = isLast ? RunLock.holderProcessID(journal: journal.file) : nil
            let running = RunningStepOutputFile.read(node: node, of: history.record.id, beside: journal.file)
            let tail = try await journal.follow(history.record.id, from: &position)
            if tail.isFromStart { history = start }
            history.add(tail.events)
            var lines = tail.events.flatMap { log.lines(for: $0) }
            if let running { lines += log.lines(for: running) }
            if !lines.isEmpty { Console.printResult(lines.joined(separator: "\n")) }
            isEmpty = isEmpty && lines.isEmpty
            guard follow, process != nil, hasWorkLeft(in: history.recorded) else { break }
            try await MonotonicWallClock().sleep(until: MonotonicWallClock().now + Self.pollInterval)
        }
        for file in log.otherFiles { Console.printNote("evenkeel: more output is in \(file)") }
        if isEmpty, log.otherFiles.isEmpty {
            Console.printNote("evenkeel: no step output for \(node) in \(history.record.id)")
        }
    }

    private func hasWorkLeft(in recorded: RecordedRun) -> Bool {
        guard let progress = recorded.nodes[node] else {
            return recorded.remainingTasks.contains { $0.name == node }
        }
        return progress.phase != .skipped && recorded.maySkip(node)
    }
}
