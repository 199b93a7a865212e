package import Availability
package import ClusterModel

/// Who has worked on one node or machine and when, and what has gone wrong there.
package struct WorkRecord: Sendable {
    /// From the first work to the last. Nil if there was none.
    package private(set) var time: TimeRange?
    package private(set) var machine = MachineRecord()
    /// The failures, undos, resets and waivers, in order. The result does not show them after a repair.
    package private(set) var incidents: [LocalizableMessage] = []
    /// The last failure, until the work begins again.
    package private(set) var failure: LocalizableMessage?
    /// The indices of the run's sessions. A takeover replays the finished waves before all sessions, so those have their times.
    private var sessions: [Int] = []
    private var timesWithoutSession: [Instant] = []

    package init() {}

    package static func incident(ofFailure reason: LocalizableMessage) -> LocalizableMessage {
        "failed earlier: \(reason)"
    }

    package static func incident(waiving code: String, by waiver: String) -> LocalizableMessage {
        "waived \(code): \(waiver)"
    }

    /// The processes that have done the work, the earliest first.
    package func sessions(in log: RunProcessLog) -> [RunStartOrResumeRecord] {
        let byTime = timesWithoutSession.compactMap { time in log.sessions.lastIndex { $0.at <= time } }
        return (byTime + sessions).withoutRepeats.map { log.sessions[$0].record }
    }

    /// - Parameter session: the index of the present session, or -1 before the first.
    mutating func apply(_ event: RunEvent, at instant: Instant, session: Int) {
        machine.apply(event)
        switch event {
        case .taskStarted, .drained, .taskStepFinished, .verified: failure = nil
        case .stepFinished(_, _, let report):
            if report.isUndone == true { incidents.append("changes were undone") }
            failure = nil
        case .undone(_, _, let report): if report.outcome != .failed { incidents.append("changes were undone") }
        case .machineReset:
            incidents.append("resetCommand was run, because the machine did not come back after its reboot")
        case .afterReturnFinished(_, let report, _) where report.outcome == .failed:
            incidents.append(report.commandFailureMessage)
        case .findingWaived(_, let code, let waiver): incidents.append(Self.incident(waiving: code, by: waiver))
        case .nodeFailed(_, _, let reason), .taskFailed(_, let reason):
            incidents.append(Self.incident(ofFailure: reason))
            failure = reason
        case .cordoned, .machineCompared, .taskFinished, .taskSkipped: break
        default: guard event.endsWorkOnNode else { return }
        }
        time = TimeRange(from: time?.start ?? instant, to: instant)
        if session < 0 {
            timesWithoutSession.append(instant)
        } else if sessions.last != session {
            sessions.append(session)
        }
    }
}
