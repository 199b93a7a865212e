import BackendAPI
import Execution
import Operations
import Rollout
import Storage
import Support

extension RunLaunchMode {
    /// Returns an object that waits for the API server to come back. Reads only local files, because the cluster might
    /// be down.
    ///
    /// Nil unless this command continues a stopped run from a local journal. In other cases, a connection error
    /// probably means a wrong address.
    func apiServerWaiter(state: String?, cluster: String?) async -> APIServerWaiter? {
        for file in StateFolder.journalPaths(state: state) {
            // Ignore an unreadable journal here. The error is reported later, when the run opens the journal.
            guard let history = await tryOrLog({ try await Self.lastRun(in: file) }), history.isStopped else {
                continue
            }
            if state == nil, let cluster, history.record.cluster != cluster { continue }
            if case .execute(let source) = self, source.text != history.record.plan { continue }
            return APIServerWaiter(
                run: history.record.id,
                steps: history.recorded.unfinishedSteps,
                time: MonotonicWallClock()
            ) {
                Console.printNote("evenkeel: \($0)")
            }
        }
        return nil
    }

    private static func lastRun(in file: String) async throws -> RunHistory? {
        let journal = try SQLiteJournal.openForReading(path: file)
        defer { tryOrLog { try journal.close() } }
        guard let record = try await journal.runs().first else { return nil }
        return try await RunHistory.read(record, from: journal, isLast: true)
    }
}

extension RecordedRun {
    /// The step that each node in maintenance has reached.
    fileprivate var unfinishedSteps: [String: String] {
        nodes.reduce(into: [:]) { steps, node in
            guard node.value.phase == .inMaintenance else { return }
            steps[node.key] = spec.steps[node.key]?.dropFirst(node.value.stepsDone).first
        }
    }
}
