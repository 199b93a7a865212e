import ClusterModel
package import Rollout

/// What decides whether a run may be continued without a person. It follows from the run's events alone, so the journal
/// and the cluster's copy give the same answer.
package struct RunSummary: Hashable, Sendable {
    /// Why no process is at work on a run that is not over. `evenkeel status` prints the raw values.
    package enum StopCause: String, Hashable, Sendable, Codable {
        /// It waits for its next maintenance window, or could not prove a wave safe in this one.
        case window
        /// Its service was stopped.
        case service
        /// Its process was killed, or lost the API.
        case crash
        case person
        /// A node has failed, a gate has closed, or the run has halted for another cause that a person must look at.
        case failure
    }

    package enum State: Hashable, Sendable {
        case finished, aborted, running
        case stopped(StopCause)
    }

    package var id: String
    package var state: State
    /// Why it has stopped, for people.
    package var reason = ""
    /// Nil for a run of an older release.
    package var conditions: RunStartConditions?
    /// How many processes have taken it up.
    package var sessionCount = 0
    /// The nodes whose maintenance is over, sorted.
    package var doneNodes: [String] = []
    /// Its other nodes, sorted.
    package var otherNodes: [String] = []
    /// The nodes that it keeps out of service, or may have cordoned without a word, sorted.
    package var cordonedNodes: [String] = []
    /// The nodes that it could not do, each with the reason.
    package var skippedNodes: [String: String] = [:]
    /// Somebody has begun to give it up.
    package var isAborting = false
    /// This machine has no journal of it, so commands need `--from-cluster`.
    package var isOnlyInCluster = false

    package init(id: String, state: State) { (self.id, self.state) = (id, state) }

    package var isOver: Bool { state == .finished || state == .aborted }
}

extension RunSummary {
    /// A service that is stopped with its whole process group signals its run a moment after the run has got the same signal.
    private static let sameStopTolerance: Duration = .seconds(5)

    /// - Parameters:
    ///   - rollout: the state after `events`.
    ///   - isAtWork: a process has the run's lock or lease.
    package init(id: String, _ events: [RecordedEvent], _ stateMachine: RunStateMachine, isRunning: Bool) {
        self.init(id: id, state: .running)
        var last = LastProcess()
        var next: LastProcess?
        for entry in events {
            switch entry.event {
            case .takenUp(let session):
                (sessionCount, conditions, next) = (sessionCount + 1, session.conditions, LastProcess())
            case .skipped(let node, let reason, let code):
                skippedNodes[node] = code?.leavesNothingToDo == true ? nil : reason
            case .nodeFailed(let node, _, let reason): skippedNodes[node] = reason
            default: break
            }
            // A process that died as soon as it had taken the run up has changed nothing.
            if entry.event.session == nil, let fresh = next { (last, next) = (fresh, nil) }
            last.add(entry)
        }
        // The cluster's copy may lack all that came after the last process took the run up.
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

    /// What the last process has recorded of its end.
    private struct LastProcess {
        var halt: (reason: String, code: HaltCode?)?
        var requests: [(source: StopRequestSource, who: String?, at: Instant)] = []
        var isInterrupted = false

        mutating func add(_ entry: RecordedEvent) {
            switch entry.event {
            case .halted(let reason, let code): halt = (reason, code)
            case .stopRequested(let source, let who): requests.append((source, who, entry.at))
            case .interrupted: isInterrupted = true
            default: break
            }
        }

        /// Who has asked it to stop, if that was not its service.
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

    /// A failure or a person counts before all else, also if the process died before it came to its halt.
    private static func stop(of process: LastProcess, _ stateMachine: RunStateMachine) -> (StopCause, String) {
        if stateMachine.isAborting { return (.person, "a person has begun to abort it") }
        if let failure = failure(of: process, stateMachine) { return (.failure, failure) }
        if let who = process.requestingUser { return (.person, "it was paused by \(who)") }
        // Older releases did not record who asked.
        if process.isInterrupted, process.requests.isEmpty { return (.person, "it was paused") }
        if let halt = process.halt, halt.code == .lastWave { return (.person, halt.reason) }
        if let halt = process.halt, halt.code == .clusterUnreachable { return (.crash, halt.reason) }
        if !process.requests.isEmpty { return (.service, "its service was stopped") }
        return process.halt.map { (.window, $0.reason) } ?? (.crash, "its process has ended without a word")
    }

    /// What a person must look at; nil where there is nothing.
    private static func failure(of process: LastProcess, _ stateMachine: RunStateMachine) -> String? {
        if let (name, node) = stateMachine.nodes.filter(\.value.hasFailedAfterDrain).min(by: { $0.key < $1.key }) {
            return "\(name): \(node.failure?.reason ?? "failed")"
        }
        if let gate = stateMachine.failedGate { return gate }
        if let cause = stateMachine.stopReason, !stateMachine.stopsOnRequest { return cause }
        guard let halt = process.halt, halt.code ?? HaltCode(legacyReason: halt.reason) == .other else { return nil }
        return halt.reason
    }
}

extension RunEvent {
    /// The process that has taken the run up; nil for other events.
    package var session: RunSession? { if case .takenUp(let session) = self { session } else { nil } }
}
