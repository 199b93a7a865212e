import Availability
import ClusterModel
import Planning
import Rollout

/// Follows the events of a run that are about one node or machine.
struct NodeWork {
    private(set) var time: TimeRange
    /// The process that has recorded the last event.
    private(set) var session: RunStartOrResumeRecord?
    /// How often the plan takes the node. An upgrade takes it once for each version.
    private var turns = 0
    private(set) var users: [String] = []
    private(set) var result = NodeEvidence.Result.notStarted
    private(set) var reason: LocalizableMessage?
    private(set) var machine = MachineRecord()
    /// The failures, undos, resets and waivers, in order. The result does not show them after a repair.
    private(set) var incidents: [LocalizableMessage] = []
    private var finishedTurns = 0
    private var isVerified = false
    private var hasEvents = false

    private init(at start: Instant, _ session: RunStartOrResumeRecord?) {
        (time, self.session) = (TimeRange(from: start, to: start), session)
    }

    static func all(of run: RunAvailabilityData) -> [String: NodeWork] {
        let untouched = NodeWork(at: run.run.startedAt, run.events.lazy.compactMap(\.event.session).first)
        var all: [String: NodeWork] = [:]
        for name in run.plan.waves.flatMap(\.nodes) + run.plan.tasks.compactMap(\.machine?.name) {
            all[name, default: untouched].turns += 1
        }
        for blocked in SkippedNodeEntry.all(of: run.plan, []) {
            all[blocked.node, default: untouched].end(.skipped, blocked.reason)
        }
        let sessions = run.events.filter { $0.event.session != nil }
        var session: RunStartOrResumeRecord?
        for entry in run.events {
            session = entry.event.session ?? session
            guard let name = entry.event.node ?? entry.event.task?.machine?.name else { continue }
            // After a takeover, the finished waves come before all sessions, so their time decides.
            all[name]?.add(entry, by: session ?? sessions.last { $0.at <= entry.at }?.event.session)
        }
        return all
    }

    private mutating func add(_ entry: TimestampedRunEvent, by session: RunStartOrResumeRecord?) {
        guard apply(entry.event) else { return }
        time = TimeRange(from: hasEvents ? time.start : entry.at, to: entry.at)
        (hasEvents, self.session) = (true, session)
        if let user = session?.user, !users.contains(user) { users.append(user) }
    }

    /// Returns false for an event that is no work on the node.
    private mutating func apply(_ event: RunEvent) -> Bool {
        machine.apply(event)
        switch event {
        // A node that has failed in service is cordoned again, and stays failed.
        case .cordoned: if result != .failed { end(.unfinished) }
        case .taskStarted, .drained, .taskStepFinished: end(.unfinished)
        case .stepFinished(_, _, let report):
            if report.isUndone == true { incidents.append(Self.undoIncident) }
            end(.unfinished)
        case .undone(_, _, let report): if report.outcome != .failed { incidents.append(Self.undoIncident) }
        case .machineCompared: break
        case .machineReset: incidents.append("resetCommand has run, because it did not answer after its reboot")
        case .afterReturnFinished(_, let report, _) where report.outcome == .failed:
            incidents.append(report.commandFailureMessage)
        case .findingWaived(_, let code, let waiver): incidents.append(Self.incident(waiving: code, by: waiver))
        case .verified: isVerified = true
        case .uncordoned, .leftCordoned: if isVerified { finishTurn() }
        case .retired, .deleted, .taskFinished: finishTurn()
        case .nodeFailed(_, let phase, let reason):
            // If only the uncordon has failed, a resumed run does not verify the node again.
            isVerified = isVerified && phase == .returning
            fail(reason)
        case .taskFailed(_, let reason): fail(reason)
        case .skipped(_, let reason, let code):
            skip(isNeeded: ![.notNeeded, .atVersion].contains(code ?? SkipReasonCode(legacyReason: reason)), reason)
        case .taskSkipped(_, let reason): skip(isNeeded: reason != NodeSkipReason.notNeeded.text, reason)
        default: return false
        }
        return true
    }

    private mutating func skip(isNeeded: Bool, _ reason: LocalizableMessage) {
        if isNeeded {
            // A failed node that a user skips has still failed.
            if result != .failed { end(.skipped, reason) }
            return
        }
        turns -= 1
        end(finishedTurns == 0 ? .notNeeded : finishedTurns < turns ? .unfinished : .done)
    }

    private mutating func fail(_ reason: LocalizableMessage) {
        incidents.append(Self.incident(ofFailure: reason))
        end(.failed, reason)
    }

    private static let undoIncident: LocalizableMessage = "changes were undone"

    static func incident(ofFailure reason: LocalizableMessage) -> LocalizableMessage { "failed earlier: \(reason)" }
    static func incident(waiving code: String, by waiver: String) -> LocalizableMessage { "waived \(code): \(waiver)" }

    private mutating func finishTurn() {
        (finishedTurns, isVerified) = (finishedTurns + 1, false)
        end(finishedTurns < turns ? .unfinished : .done)
    }

    private mutating func end(_ result: NodeEvidence.Result, _ reason: LocalizableMessage? = nil) {
        (self.result, self.reason) = (result, reason)
    }
}
