package import ClusterModel

/// The processes that have executed a run, and what has stopped the last one.
package struct RunProcessLog: Sendable {
    /// What one process has recorded about its end.
    private struct Ending {
        var halt: (reason: LocalizableMessage, code: HaltReasonCode)?
        var requests: [(source: StopRequester, user: String?, at: Instant)] = []
        var isInterrupted = false
        var taskFailure: LocalizableMessage?
    }

    package private(set) var sessions: [(record: RunStartOrResumeRecord, at: Instant)] = []
    /// When each process was last seen alive, if another one has followed it.
    package private(set) var pauseStarts: [Instant] = []
    /// The node that the last process was asked to undo.
    package private(set) var nodeOfLastUndo: String?
    package private(set) var abortedBy: String?
    /// The time of the last event of a process.
    private(set) var lastEventAt: Instant
    /// When the run last halted, finished or was aborted.
    private(set) var concludedAt: Instant?
    private var ending = Ending()
    /// True while the last process has recorded nothing but its start.
    private var hasJustStarted = false
    private let signsOfLife: [Instant]

    /// When `evenkeel maintain` is stopped, its run might get both the signal and a request from the service.
    private static let sameStopTolerance: Duration = .seconds(5)

    init(start: Instant, signsOfLife: [Instant]) { (lastEventAt, self.signsOfLife) = (start, signsOfLife) }

    /// The last event or health sample of the run.
    var lastSignOfLife: Instant { max(lastEventAt, signsOfLife.max() ?? lastEventAt) }

    /// True if the event is the first of a process. A resume records `sessionStarted`, and then `resumed`.
    func beginsProcess(_ event: RunEvent) -> Bool { event.session != nil || event == .resumed && !hasJustStarted }

    /// - Parameter isConcluded: true if the run had halted or ended before this event.
    mutating func apply(_ event: RunEvent, at instant: Instant, isConcluded: Bool) {
        switch event {
        // Another command records these while the run is halted.
        case .skipRequested where isConcluded, .skipped(_, _, .byUser) where isConcluded: return
        default: break
        }
        if beginsProcess(event) {
            pauseStarts.append(max(lastEventAt, signsOfLife.lazy.filter { $0 < instant }.max() ?? lastEventAt))
        }
        if event.session == nil, hasJustStarted || event == .resumed { ending = Ending() }
        (hasJustStarted, lastEventAt) = (event.session != nil, max(lastEventAt, instant))
        if event.endsProcess { concludedAt = instant }
        switch event {
        case .sessionStarted(let session): sessions.append((session, instant))
        case .undoRequested(let node, _): nodeOfLastUndo = node
        case .resumed: nodeOfLastUndo = nil
        case .aborting(let user): (nodeOfLastUndo, abortedBy) = (nil, user)
        case .halted(let reason, let code): ending.halt = (reason, code)
        case .stopRequested(let source, let user): ending.requests.append((source, user, instant))
        case .interrupted: ending.isInterrupted = true
        case .taskFailed(let task, let reason): ending.taskFailure = "\(task.title): \(reason)"
        default: break
        }
    }

    /// A process that has recorded only its start has changed nothing in a stopped run. In any other run it might have,
    /// because the cluster does not store all events.
    private func ending(of run: RecordedRun) -> Ending {
        hasJustStarted && run.conclusion == nil && run.stopReason == nil ? Ending() : ending
    }

    /// The users who asked the last process to stop. Empty if only its service asked.
    func stopRequesters(of run: RecordedRun) -> [String] {
        let requests = ending(of: run).requests
        let ofService = requests.filter { $0.source == .service }.map(\.at)
        return requests.filter { request in
            let isEcho = ofService.contains { abs($0.since(request.at).seconds) <= Self.sameStopTolerance.seconds }
            return request.source == .person || request.source == .signal && !isEcho
        }.map { $0.user ?? "a signal" }
    }

    /// The one rule for why a run has stopped. A failure wins, whether it came before or after a request to stop.
    func stop(of run: RecordedRun) -> (cause: RunStopCause, reason: LocalizableMessage) {
        let ending = ending(of: run)
        if run.isAborting { return (.person, "an abort was requested") }
        if let failure = Self.failure(ending, run) { return (.failure, failure) }
        if let user = stopRequesters(of: run).first { return (.person, "the run was paused by \(user)") }
        if ending.isInterrupted, ending.requests.isEmpty { return (.person, "the run was paused") }
        if let halt = ending.halt, halt.code == .lastWave { return (.person, halt.reason) }
        if let halt = ending.halt, halt.code == .clusterUnreachable { return (.crash, halt.reason) }
        if !ending.requests.isEmpty { return (.service, "the service executing the run was stopped") }
        return ending.halt.map { (.window, $0.reason) } ?? (.crash, "the run's process exited unexpectedly")
    }

    private static func failure(_ ending: Ending, _ run: RecordedRun) -> LocalizableMessage? {
        if let (name, node) = run.nodes.filter(\.value.hasFailedAfterDrain).min(by: { $0.key < $1.key }) {
            return "\(name): \(node.failure?.reason ?? "failed")"
        }
        // `stopReason` does not show what has failed after a request to stop.
        if let failure = ending.taskFailure ?? run.failedGate { return failure }
        if let cause = run.stopReason, !run.stopsOnRequest { return cause }
        return ending.halt.flatMap { $0.code == .other ? $0.reason : nil }
    }
}
