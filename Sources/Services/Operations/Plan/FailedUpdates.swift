import ClusterModel
import PlanModel
import Rollout

/// The updates with which a node has failed in an earlier run, and which no node has passed with.
struct FailedUpdates: Sendable {
    private struct Failure {
        let run: String
        let node: String
        /// The suspected packages with their new versions, such as `openssl 3.0.17`.
        let updates: [String]
    }

    private let failures: [Failure]

    /// - Parameter runs: the newest comes first.
    init(_ runs: [RunHistory] = []) {
        var passed: Set<String> = []
        failures = runs.flatMap { history in
            let run = history.recorded
            let done = run.nodes.filter { $0.value.phase == .recovered }.keys
            passed.formUnion(done.flatMap(run.updates).map(Self.text))
            return run.nodes.keys.sorted().filter { !run.suspectSteps(of: $0).isEmpty }.map { node in
                let updates = run.updates(of: node).map(Self.text).filter { !passed.contains($0) }
                return Failure(run: history.record.id, node: node, updates: updates)
            }
        }
    }

    /// Nil if the plan lacks one of the suspected updates, because that one may have been the cause.
    func warning(for planned: PlannedUpdates?) -> Finding? {
        let updates = Set(planned?.groups.flatMap(\.packages).map(Self.text) ?? [])
        return failures.first { !$0.updates.isEmpty && updates.isSuperset(of: $0.updates) }.map { failure in
            let names = LocalizableMessage.list(failure.updates, limit: 3)
            return Finding(
                rule: .failedUpdate,
                severity: .warning,
                message: """
                    this plan installs \(names), but \(failure.node) failed after the same update in \(failure.run)
                    """,
                fix: "wait for a fixed version, or plan again with --input EXCLUDE_PACKAGES=NAME"
            )
        }
    }

    private static func text(of update: PackageUpdate) -> String { "\(update.name) \(update.to)" }
}
