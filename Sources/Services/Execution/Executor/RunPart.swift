import BackendAPI
import ClusterModel
import NodeAPI
import Rollout
import Support

/// A part of a run that performs effects of one kind, and owns the state that they need.
///
/// A part observes and acts. It passes what it has found to a function in `Rollout`, which makes the verdict.
///
/// All parts of a run share the serial executor of their ``RunExecutor``. So a call from one to another does not suspend,
/// and the run cannot change between a part's question and its next action.
protocol RunPart: Actor {
    nonisolated var executor: RunExecutor { get }
}

extension RunPart {
    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.unownedExecutor }

    nonisolated var setup: RunExecutorConfiguration { executor.setup }
    nonisolated var control: any ClusterMaintenanceAPI { executor.ports.control }
    nonisolated var shell: any NodeShell { executor.ports.shell }
    nonisolated var journal: any RunJournal { executor.ports.journal }
    nonisolated var checks: RunChecks { executor.ports.checks }

    /// The run at this moment. Read it again after each `await`.
    var run: RunView { executor.assumeIsolated { $0.view } }
    var time: any WallClock { executor.assumeIsolated { $0.time } }

    /// Passes on a fact that does not belong in the journal.
    func tell(_ fact: RunInput) { executor.assumeIsolated { $0.receive(fact) } }

    func record(_ event: RunEvent) async throws { try await executor.recordEvent(event) }

    /// Lets the main loop record the events, and then decide again.
    nonisolated func enqueue(_ events: [RunEvent]) { executor.enqueue(.outcome(events, of: nil)) }

    nonisolated func report(_ update: RunProgressUpdate) { executor.ports.report(update) }

    /// Records that a check is not made for the node, or for the whole run.
    func skip(_ check: SkippedCheck, on node: String? = nil, because reason: LocalizableMessage) async throws {
        try await record([CheckGap(check, on: node, because: reason)])
    }

    func record(_ gaps: [CheckGap]) async throws {
        for gap in gaps {
            // The end of a run cancels the checks in progress. Their missing answers say nothing about the cluster.
            try Task.checkCancellation()
            if let event = gap.event(in: run) { try await record(event) }
        }
    }

    /// Runs `body` outside the actor. Validating a large wave takes seconds, and the run must stay free to renew the Lease.
    @concurrent nonisolated func inBackground<Value: Sendable>(_ body: @Sendable () -> Value) async -> Value { body() }
}
