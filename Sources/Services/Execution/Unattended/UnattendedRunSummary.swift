package import ClusterModel
package import Planning
package import Rollout

/// A summary of a run's events. The scheduler uses it to decide whether it may resume the run unattended.
package struct UnattendedRunSummary: Hashable, Sendable {
    /// The reason why no process is executing an unfinished run. `evenkeel status` prints the raw values.
    package enum StopCause: String, Hashable, Sendable, Codable {
        /// The run waits for its next maintenance window. This includes a run that could not safely start any wave in
        /// the current window.
        case window
        /// The long-running Evenkeel process that started the run, such as `evenkeel maintain`, was stopped.
        case service
        /// The run's process was killed, or lost its connection to the API.
        case crash
        case person
        /// The run has halted for a cause that a user must check, such as a failed node or health check.
        case failure
    }

    package enum State: Hashable, Sendable {
        case finished, aborted, running
        case stopped(StopCause)
    }

    package var id: String
    package var state: State
    /// The reason why the run has stopped, for users.
    package var reason: LocalizableMessage = ""
    /// The settings from the start of the run, such as its maintenance windows. Nil for a run of an older release.
    package var startSettings: RunStartSettings?
    /// The number of processes that have started or resumed the run.
    package var sessionCount = 0
    /// The nodes whose maintenance is complete, sorted.
    package var doneNodes: [String] = []
    /// The nodes of the run whose maintenance is not complete, sorted.
    package var otherNodes: [String] = []
    /// The nodes that the run has cordoned, sorted. Includes nodes that the run might have cordoned without recording
    /// the cordon.
    package var cordonedNodes: [String] = []
    /// The nodes that the run could not maintain, each with the reason.
    package var skippedNodes: [String: LocalizableMessage] = [:]
    /// Who has asked the run's last process to stop: users, or the orders of an agent.
    package var stopRequesters: [String] = []
    /// True if an abort of the run has begun.
    package var isAborting = false
    /// True if the run is known only from the cluster, not from a journal on this computer. Commands then need
    /// `--from-cluster`.
    package var isOnlyInCluster = false
    /// The digest of the plan's playbook and inputs. The events do not have it, so the caller sets it.
    package var playbookDigest: String?
    /// The package versions that the run installs. Nil if its playbook lists none.
    package var updates: PlannedUpdates?

    package init(id: String, state: State) { (self.id, self.state) = (id, state) }

    package var isOver: Bool { state == .finished || state == .aborted }
}

extension UnattendedRunSummary {
    /// Two stop requests within this time count as one. When `evenkeel maintain` is stopped, its child run might get
    /// both the signal and a request from the parent.
    private static let sameStopTolerance: Duration = .seconds(5)

    /// Summarizes a run from its events.
    ///
    /// - Parameters:
    ///   - stateMachine: the state after `events`.
    ///   - isRunning: true if a process holds the run's lock or Lease.
    package init(id: String, _ events: [TimestampedRunEvent], _ stateMachine: RunStateMachine, isRunning: Bool) {
        self.init(id: id, state: .running)
        var last = RunStopCauses()
        var next: RunStopCauses?
        for entry in events {
            switch entry.event {
            case .sessionStarted(let session):
                (sessionCount, startSettings, next) = (sessionCount + 1, session.conditions, RunStopCauses())
                updates = session.changes?.updates ?? updates
            case .skipped(let node, let reason, let code):
                skippedNodes[node] = code?.leavesNothingToDo == true ? nil : reason
            case .nodeFailed(let node, _, let reason): skippedNodes[node] = reason
            case .taskFinished(let task) where task.machine != nil:
                doneNodes.append(task.name)
                skippedNodes[task.name] = nil
            case .taskFailed(let task, let reason) where task.machine != nil,
                .taskSkipped(let task, let reason) where task.machine != nil:
                skippedNodes[task.name] = reason == NodeSkipReason.notNeeded.text ? nil : reason
            default: break
            }
            // Ignore a process that resumed the run but recorded nothing else. It crashed at once, and changed nothing.
            if entry.event.session == nil, let fresh = next { (last, next) = (fresh, nil) }
            last.add(entry)
        }
        // The last process recorded only its resume. It might still have done work, because the cluster does not store
        // all events. So count that process, unless the run has stopped.
        if let next, stateMachine.conclusion == nil, stateMachine.stopReason == nil { last = next }
        let hasBrokenOff = stateMachine.conclusion == nil || last.halt?.code == .clusterUnreachable
        for (name, node) in stateMachine.nodes.sorted(by: { $0.key < $1.key }) {
            if [.returned, .recovered].contains(node.phase) { doneNodes.append(name) } else { otherNodes.append(name) }
            let isOut = node.needsUncordon && node.phase != .skipped || hasBrokenOff && node.phase == .admitted
            if isOut { cordonedNodes.append(name) }
            if ![.failed, .skipped].contains(node.phase) { skippedNodes[name] = nil }
        }
        otherNodes += Set(stateMachine.spec.tasks.compactMap(\.machine?.name)).subtracting(doneNodes).sorted()
        (isAborting, stopRequesters) = (stateMachine.isAborting, last.requestingUsers)
        switch stateMachine.conclusion {
        case .finished: state = .finished
        case .aborted: state = .aborted
        case nil where isRunning: break
        case .halted, nil:
            let (stop, text) = Self.stopCause(of: last, stateMachine)
            (state, reason) = (.stopped(stop), text)
        }
    }

    /// The stop requests that the run's last process received, and its reason for halting.
    private struct RunStopCauses {
        var halt: (reason: LocalizableMessage, code: HaltReasonCode?)?
        var requests: [(source: StopRequester, who: String?, at: Instant)] = []
        var isInterrupted = false
        var taskFailure: LocalizableMessage?

        mutating func add(_ entry: TimestampedRunEvent) {
            switch entry.event {
            case .halted(let reason, let code): halt = (reason, code)
            case .stopRequested(let source, let who): requests.append((source, who, entry.at))
            case .interrupted: isInterrupted = true
            case .taskFailed(let task, let reason): taskFailure = "\(task.title): \(reason)"
            default: break
            }
        }

        /// The users who asked the process to stop. Empty if only the parent process asked.
        var requestingUsers: [String] {
            let ofService = requests.filter { $0.source == .service }.map(\.at)
            let ofUsers = requests.filter { request in
                let isEcho = ofService.contains {
                    $0 <= request.at + sameStopTolerance && request.at <= $0 + sameStopTolerance
                }
                return request.source == .person || request.source == .signal && !isEcho
            }
            return ofUsers.map { $0.who ?? "a signal" }
        }
    }

    /// Determines why the run has stopped. A failure or a user's stop request takes precedence over a later crash.
    private static func stopCause(
        of process: RunStopCauses,
        _ stateMachine: RunStateMachine
    ) -> (StopCause, LocalizableMessage) {
        if stateMachine.isAborting { return (.person, "a person has begun to abort it") }
        if let failure = failure(of: process, stateMachine) { return (.failure, failure) }
        if let who = process.requestingUsers.first { return (.person, "it was paused by \(who)") }
        // Older Evenkeel releases did not record who asked a run to stop. Treat an interruption without such a record
        // as a pause by a user.
        if process.isInterrupted, process.requests.isEmpty { return (.person, "it was paused") }
        if let halt = process.halt, halt.code == .lastWave { return (.person, halt.reason) }
        if let halt = process.halt, halt.code == .clusterUnreachable { return (.crash, halt.reason) }
        if !process.requests.isEmpty { return (.service, "its service was stopped") }
        return process.halt.map { (.window, $0.reason) } ?? (.crash, "its process has ended without a word")
    }

    /// Returns the failure that a user must check. Nil if there is none.
    private static func failure(of process: RunStopCauses, _ stateMachine: RunStateMachine) -> LocalizableMessage? {
        if let (name, node) = stateMachine.nodes.filter(\.value.hasFailedAfterDrain).min(by: { $0.key < $1.key }) {
            return "\(name): \(node.failure?.reason ?? "failed")"
        }
        // Work between waves can fail after a stop request. `stopReason` does not show that failure, so check it
        // separately.
        if let taskFailure = process.taskFailure { return taskFailure }
        if let gate = stateMachine.recorded.failedGate { return gate }
        if let cause = stateMachine.stopReason, !stateMachine.recorded.stopsOnRequest { return cause }
        guard let halt = process.halt, HaltReasonCode(stored: halt.code, reason: halt.reason) == .other else {
            return nil
        }
        return halt.reason
    }
}
