import BackendAPI
import Execution
import Rollout
import Storage
import Support

extension RunLaunchAction {
    /// The wait for the API, if this command continues a run that is recorded here. This reads only local files, because the
    /// cluster may be down. Nil if there is no such run: then a wrong address is the likelier cause of an error.
    ///
    /// - Parameters:
    ///   - state: the folder that was named with `--state-dir`.
    ///   - cluster: the cluster's name; nil if only the cluster can tell it.
    func serverWait(state: String?, cluster: String?) async -> APIServerWait? {
        for file in StateFolder.journals(state: state) {
            // A journal that cannot be read is reported later, when the run opens it.
            guard let history = await tryOrLog({ try await Self.lastRun(in: file) }), history.isStopped else {
                continue
            }
            if state == nil, let cluster, history.record.cluster != cluster { continue }
            if case .execute(let source) = self, source.text != history.record.plan { continue }
            return APIServerWait(
                run: history.record.id,
                steps: history.stateMachine.unfinishedSteps,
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

extension RunStateMachine {
    /// The step that each node in maintenance has reached.
    fileprivate var unfinishedSteps: [String: String] {
        nodes.reduce(into: [:]) { steps, node in
            guard node.value.phase == .inMaintenance else { return }
            steps[node.key] = spec.steps[node.key]?.dropFirst(node.value.stepsDone).first
        }
    }
}
