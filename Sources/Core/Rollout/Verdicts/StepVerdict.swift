import ClusterModel

/// Tells what follows from the scripts of a playbook on a node: its preparation, its steps and their undo.
package enum StepVerdict {
    /// How the work on a machine has ended, if not with a result of its scripts.
    package enum Interruption: Sendable {
        /// The playbook has no such work for the machine.
        case unknownWork
        /// A user has skipped the machine.
        case skipped
        /// The machine has a newer fencing token than this process can take.
        case fencedOut(any Error)
        case error(any Error)
    }

    /// - Parameter reports: those of the `needed` scripts and of the preparation steps, up to the first failure.
    package static func events(
        afterPreparationOf node: String,
        _ reports: [PlaybookStepResult],
        in run: RunView
    ) -> [RunEvent] {
        guard run.shouldRunSteps(on: node) else { return [] }
        guard let last = reports.last, last.outcome == .failed else { return [.prepared(node: node, steps: reports)] }
        return [.nodeFailed(node: node, phase: .pending, reason: last.failureMessage)]
    }

    /// Nil if the node has to be prepared, or if the scripts have failed.
    package static func events(afterNeeded answer: PlaybookStepResult, on node: String) -> [RunEvent]? {
        answer.outcome == .alreadyDone ? [.skipped(node: node, because: .notNeeded)] : nil
    }

    /// - Parameter phase: `pending` for the preparation, and `inMaintenance` for a step.
    package static func events(after interruption: Interruption, on node: String, in phase: NodePhase) -> [RunEvent] {
        switch interruption {
        case .unknownWork: [.skipped(node: node, because: .gone)]
        case .skipped: []
        case .fencedOut(let error): [.nodeFailed(node: node, phase: phase, reason: reason(ifFencedOut: error))]
        case .error(let error): [.nodeFailed(node: node, phase: phase, reason: "\(error)")]
        }
    }

    /// A step might have failed only because a skip has ended its script.
    package static func events(
        afterStep step: Int,
        on node: String,
        _ report: PlaybookStepResult,
        in run: RunView
    ) -> [RunEvent] {
        var report = report
        guard report.outcome == .failed else { return [.stepFinished(node: node, step: step, report: report)] }
        if run.recorded.isSkipPermanent(node) {
            report.failure =
                "this step was terminated (\(report.failure ?? "failed")), because a user asked to skip the node"
            return [.stepFinished(node: node, step: step, report: report)]
        }
        let skip = run.nodes[node]?.skippedBy.map(NodeSkipReason.requested)
        let reason =
            skip.map { "\($0.text), so step \u{201C}\(report.name)\u{201D} was stopped" } ?? report.failureMessage
        return [
            .stepFinished(node: node, step: step, report: report),
            .nodeFailed(node: node, phase: .inMaintenance, reason: reason),
        ]
    }

    /// A server that replaces another has a different machine ID. The playbook's steps must run on it again.
    ///
    /// - Returns: the events that mark the completed steps as undone. Nil if the machine ID is unchanged.
    package static func events(ifReplacedBy machineID: String, on node: String, in run: RunView) -> [RunEvent]? {
        guard let progress = run.nodes[node], progress.stepsDone > 0, let known = progress.machineID,
            !machineID.isEmpty,
            machineID != known
        else { return nil }
        let report = PlaybookStepResult(
            name: "the machine was replaced, which discarded the playbook's changes",
            outcome: .alreadyDone
        )
        return Set(progress.changedSteps + [0]).sorted(by: >).map { .undone(node: node, step: $0, report: report) }
    }

    package static func events(
        afterUndo name: String,
        of step: Int,
        on node: String,
        _ report: PlaybookStepResult
    ) -> [RunEvent] {
        let undone = RunEvent.undone(node: node, step: step, report: report)
        guard report.outcome == .failed else { return [undone] }
        return [undone, .leftCordoned(node: node, reason: "\u{201C}\(name)\u{201D}: \(report.cause)")]
    }

    package static func events(
        after interruption: Interruption,
        ofUndo name: String,
        of step: Int,
        on node: String
    ) -> [RunEvent] {
        let reason: LocalizableMessage =
            switch interruption {
            case .unknownWork:
                """
                its changes cannot be undone, because the playbook no longer has steps for this machine; check the \
                node before you return it to service
                """
            case .skipped:
                "its changes were not undone, because the undo was interrupted or the machine is not responding"
            case .fencedOut(let error), .error(let error): "\(error)"
            }
        let report = PlaybookStepResult(name: name, outcome: .failed, failure: reason)
        return [.undone(node: node, step: step, report: report), .leftCordoned(node: node, reason: reason)]
    }

    static func reason(ifFencedOut error: any Error) -> LocalizableMessage {
        "the step was refused because \(error) (see the machine's .evenkeel-locks directory)"
    }
}
