import ClusterModel
package import Rollout

/// A summary of a run. The scheduler uses the summary to decide whether it may resume the run without a user. The
/// summary is computed only from the run's events. These events may come from the local journal, or from the run state
/// in the cluster.
package struct UnattendedRunSummary: Hashable, Sendable {
    /// The reason why no process is executing an unfinished run. `evenkeel status` prints the raw values.
    package enum StopCause: String, Hashable, Sendable, Codable {
        /// The run is waiting for its next maintenance window. Or the run found no wave that was safe to start during
        /// the current maintenance window.
        case window
        /// The long-running Evenkeel process that started the run, such as `evenkeel maintain`, was stopped.
        case service
        /// The run's process was killed, or lost its connection to the API.
        case crash
        case person
        /// A node has failed, a gate (a configured health check) has failed, or the run has halted for another cause
        /// that a user must check.
        case failure
    }

    package enum State: Hashable, Sendable {
        case finished, aborted, running
        case stopped(StopCause)
    }

    package var id: String
    package var state: State
    /// The reason why the run has stopped, for users.
    package var reason = ""
    /// The settings from the start of the run, such as its maintenance windows. Nil for a run of an older Evenkeel
    /// release.
    package var conditions: RunStartSettings?
    /// The number of processes that have started or resumed the run.
    package var sessionCount = 0
    /// The nodes whose maintenance is complete, sorted.
    package var doneNodes: [String] = []
    /// The nodes of the run whose maintenance is not complete, sorted.
    package var otherNodes: [String] = []
    /// The nodes that the run has cordoned, sorted. Includes nodes that the run may have cordoned without recording the
    /// cordon.
    package var cordonedNodes: [String] = []
    /// The nodes that the run could not maintain, each with the reason.
    package var skippedNodes: [String: String] = [:]
    /// True if an abort of the run has begun.
    package var isAborting = false
    /// True if the run is known only from the cluster, not from a journal on this computer. Commands then need
    /// `--from-cluster`.
    package var isOnlyInCluster = false

    package init(id: String, state: State) { (self.id, self.state) = (id, state) }

    package var isOver: Bool { state == .finished || state == .aborted }
}

extension UnattendedRunSummary {
    /// Two requests to stop a run count as one if they arrive within this time. A run can be a child process of a
    /// long-running command, such as `evenkeel maintain`. When that command is stopped, its whole process group may get
    /// a signal. The run then gets two requests: the signal, and a request from its parent.
    private static let sameStopTolerance: Duration = .seconds(5)

    /// Summarizes a run from its events.
    ///
    /// - Parameters:
    ///   - stateMachine: the state after `events`.
    ///   - isRunning: true if a process holds the run's lock or Lease.
    package init(id: String, _ events: [RecordedEvent], _ stateMachine: RunStateMachine, isRunning: Bool) {
        self.init(id: id, state: .running)
        var last = LastSessionEvents()
        var next: LastSessionEvents?
        for entry in events {
            switch entry.event {
            case .sessionStarted(let session):
                (sessionCount, conditions, next) = (sessionCount + 1, session.conditions, LastSessionEvents())
            case .skipped(let node, let reason, let code):
                skippedNodes[node] = code?.leavesNothingToDo == true ? nil : reason
            case .nodeFailed(let node, _, let reason): skippedNodes[node] = reason
            default: break
            }
            // A process may resume the run and then crash at once. Such a process has changed nothing, so ignore it. A
            // process becomes `last` only when it records another event after the resume.
            if entry.event.session == nil, let fresh = next { (last, next) = (fresh, nil) }
            last.add(entry)
        }
        // The cluster stores only some of a run's events. So the resume can be the last stored event, although the
        // resuming process did more work. If the run has not stopped, treat the resuming process as the run's last
        // process.
        if let next, stateMachine.conclusion == nil, stateMachine.stopReason == nil { last = next }
        let hasBrokenOff = stateMachine.conclusion == nil || last.halt?.code == .clusterUnreachable
        for (name, node) in stateMachine.nodes.sorted(by: { $0.key < $1.key }) {
            if [.returned, .recovered].contains(node.phase) { doneNodes.append(name) } else { otherNodes.append(name) }
            if node.needsUncordon || hasBrokenOff && node.phase == .admitted { cordonedNodes.append(name) }
            if ![.failed, .skipped].contains(node.phase) { skippedNodes[name] = nil }
        }
        isAborting = stateMachine.isAborting
        switch stateMachine.conclusion {
        case .finished: state = .finished
        case .aborted: state = .aborted
        case nil where isRunning: break
        case .halted, nil:
            let (stop, text) = Self.stop(of: last, stateMachine)
            (state, reason) = (.stopped(stop), text)
        }
    }

    /// Describes how the run's last Evenkeel process has ended. Has the stop requests that the process received, and
    /// its reason for halting.
    private struct LastSessionEvents {
        var halt: (reason: String, code: HaltReasonCode?)?
        var requests: [(source: StopRequester, who: String?, at: Instant)] = []
        var isInterrupted = false

        mutating func add(_ entry: RecordedEvent) {
            switch entry.event {
            case .halted(let reason, let code): halt = (reason, code)
            case .stopRequested(let source, let who): requests.append((source, who, entry.at))
            case .interrupted: isInterrupted = true
            default: break
            }
        }

        /// The user who asked the run's process to stop. Nil if there was no request. Also nil if the only request came
        /// from the parent process, such as `evenkeel maintain`.
        var requestingUser: String? {
            let ofService = requests.filter { $0.source == .service }.map(\.at)
            let request = requests.first { request in
                let isEcho = ofService.contains {
                    $0 <= request.at + sameStopTolerance && request.at <= $0 + sameStopTolerance
                }
                return request.source == .person || request.source == .signal && !isEcho
            }
            return request.map { $0.who ?? "a signal" }
        }
    }

    /// Determines why the run has stopped. If the run had a failure or a user's stop request, that is reported as the
    /// cause. This is true even if the process crashed afterwards, before it could halt.
    private static func stop(of process: LastSessionEvents, _ stateMachine: RunStateMachine) -> (StopCause, String) {
        if stateMachine.isAborting { return (.person, "a person has begun to abort it") }
        if let failure = failure(of: process, stateMachine) { return (.failure, failure) }
        if let who = process.requestingUser { return (.person, "it was paused by \(who)") }
        // Older Evenkeel releases did not record who asked a run to stop. Treat an interruption without such a record
        // as a pause by a user.
        if process.isInterrupted, process.requests.isEmpty { return (.person, "it was paused") }
        if let halt = process.halt, halt.code == .lastWave { return (.person, halt.reason) }
        if let halt = process.halt, halt.code == .clusterUnreachable { return (.crash, halt.reason) }
        if !process.requests.isEmpty { return (.service, "its service was stopped") }
        return process.halt.map { (.window, $0.reason) } ?? (.crash, "its process has ended without a word")
    }

    /// Returns the failure that a user must check. Nil if there is none.
    private static func failure(of process: LastSessionEvents, _ stateMachine: RunStateMachine) -> String? {
        if let (name, node) = stateMachine.nodes.filter(\.value.hasFailedAfterDrain).min(by: { $0.key < $1.key }) {
            return "\(name): \(node.failure?.reason ?? "failed")"
        }
        if let gate = stateMachine.failedGate { return gate }
        if let cause = stateMachine.stopReason, !stateMachine.stopsOnRequest { return cause }
        guard let halt = process.halt, HaltReasonCode(stored: halt.code, reason: halt.reason) == .other else {
            return nil
        }
        return halt.reason
    }
}

extension RunEvent {
    /// The user and the process that started or resumed the run, from a `sessionStarted` event. Nil for other events.
    package var session: RunSession? { if case .sessionStarted(let session) = self { session } else { nil } }
}
