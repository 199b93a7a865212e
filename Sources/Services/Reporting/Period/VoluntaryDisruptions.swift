package import Availability
import ClusterModel
import Rollout

/// When runs disturbed single workloads by moving their pods. Only what begins then is planned: a workload that fails while
/// some node is out, and had no pod there, fails for a reason of its own.
package struct VoluntaryDisruptions {
    private var times: [WorkloadID: [Interval]] = [:]
    private var causes: [WorkloadID: [(time: Interval, cause: PeriodReport.OutageCause)]] = [:]

    /// Samples and events are written by two hands, so that either may come first.
    static let clockTolerance: Duration = .seconds(5)

    /// How long after a run's work on a node a workload may still suffer from it. The run itself waits so long for workloads,
    /// if the settings say nothing else.
    static let recoveryTimeout: Duration = .seconds(900)

    /// - Parameter workloads: what was seen of each.
    init(_ runs: [AnalyzedRun], _ workloads: [WorkloadID: HealthTimeline]) {
        // An Argo Rollout may take its pods' template from a Deployment of the same name, which then wants none itself.
        let wanting = workloads.filter { $0.value.steps.contains { $0.wanted > 0 } }
        let owners = PodOwnerResolver(wanting.keys.sorted())
        for move in runs.flatMap({ $0.recordedEvictions + $0.evictionsWithLateResponses }) {
            guard let id = owners.owner(of: move.pod), let seen = workloads[id] else { continue }
            guard let time = Self.time(of: move, seen) else { continue }
            times[id, default: []].append(time)
            causes[id, default: []].append((time, move.cause))
        }
        times = times.mapValues(\.union)
    }

    /// When a run may have a part in what befalls workloads, also as a slow probe sees it.
    package static func impactInterval(of run: Interval) -> Interval {
        Interval(from: run.start + (.zero - clockTolerance * 2), to: run.end + recoveryTimeout * 2)
    }

    func intervals(_ workload: WorkloadID) -> [Interval] { times[workload, default: []] }

    /// What moved a pod of the workload at that moment, the latest where there were several.
    func cause(of workload: WorkloadID, at moment: Instant) -> PeriodReport.OutageCause? {
        causes[workload, default: []].filter { $0.time.containsInstant(moment) }.max { $0.time.start < $1.time.start }?
            .cause
    }

    /// Until as many pods are healthy as before, and not for ever. Nil where none was: what is down already cannot be taken down.
    private static func time(of move: RecordedEviction, _ seen: HealthTimeline) -> Interval? {
        let start = move.at + (.zero - clockTolerance)
        let before = seen.maxHealthy(from: start, through: move.at)
        if before == 0 { return nil }
        let limit = move.workedUntil + recoveryTimeout
        // A new pod may be Ready long before the old one has ended.
        let loss = seen.loss(of: before, since: start, by: move.at, to: move.goneAt + clockTolerance)
        let end = seen.next(healthy: before, from: loss ?? move.goneAt + clockTolerance) ?? limit
        return Interval(from: start, to: min(end, limit))
    }
}

/// A pod that a run sent away.
private struct RecordedEviction {
    var pod: PodID
    var at: Instant
    /// When it was no longer there; the same as `at` where nobody saw that.
    var goneAt: Instant
    /// When the run's work on the pod's node ended or broke off.
    var workedUntil: Instant
    var cause: PeriodReport.OutageCause
}

extension AnalyzedRun {
    /// The last one first, as what follows an eviction tells how long it was felt.
    fileprivate var recordedEvictions: [RecordedEviction] {
        var moves: [RecordedEviction] = []
        var gone: [String: Instant] = [:]
        var returns: [String: Instant] = [:]
        var end = window.state == .running ? window.interval.end : events.last?.at ?? window.interval.end
        for (index, entry) in events.enumerated().reversed() {
            switch entry.event {
            case .evictionAdmitted(let node, let pod, let uid), .deletionAdmitted(let node, let pod, let uid, _):
                let workedUntil = returns[node] ?? end
                moves.append(
                    RecordedEviction(
                        pod: pod,
                        at: entry.at,
                        goneAt: gone[uid] ?? entry.at,
                        workedUntil: workedUntil,
                        cause: PeriodReport.OutageCause(run: run.id, node: node)
                    )
                )
            case .podGone(_, _, let uid): gone[uid] = entry.at
            case .retired where isManualDrain: break
            case .uncordoned(let node), .left(let node, _), .skipped(let node, _, _), .retired(let node),
                .deleted(let node):
                returns[node] = entry.at
            // Who drains a node by hand works on it afterwards, until somebody uncordons it.
            case .finished where isManualDrain: end = outOfServiceIntervals().last?.end ?? entry.at
            case .halted, .finished, .aborted: (end, returns) = (entry.at, [:])
            // The process before this one had ended with the entry before.
            case .takenUp, .resumed: (end, returns) = (events[max(index - 1, 0)].at, [:])
            default: break
            }
        }
        return moves
    }
}

extension AnalyzedRun {
    /// How long the client repeats one request for an eviction, with the timeout of its last try.
    private static let maxRequestDuration: Duration = .seconds(200)

    /// Evictions whose answer was recorded late, or never. The pod may have left at any time since the request.
    fileprivate var evictionsWithLateResponses: [RecordedEviction] {
        var answers: [String: [(at: Instant, event: RunEvent)]] = [:]
        for entry in events {
            switch entry.event {
            case .evictionAdmitted(_, _, let uid), .deletionAdmitted(_, _, let uid, _), .podGone(_, _, let uid),
                .evictionRefused(_, _, let uid, _, _):
                answers[uid, default: []].append((entry.at, entry.event))
            default: break
            }
        }
        let workEnds = Dictionary(recordedEvictions.map { ($0.pod, $0.workedUntil) }, uniquingKeysWith: max)
        return evictionRequests.compactMap { request in
            let answer = answers[request.uid]?.first { $0.at >= request.at }
            switch answer?.event {
            case .evictionRefused: return nil
            case .evictionAdmitted, .deletionAdmitted:
                if let answer, answer.at.since(request.at) < .seconds(1) { return nil }
            default: break
            }
            let end = max(request.at, min(answer?.at ?? window.interval.end, request.at + Self.maxRequestDuration))
            return RecordedEviction(
                pod: request.pod,
                at: request.at,
                goneAt: end,
                workedUntil: min(max(end, workEnds[request.pod] ?? end), end + VoluntaryDisruptions.recoveryTimeout),
                cause: PeriodReport.OutageCause(run: run.id, node: request.node)
            )
        }
    }
}

extension HealthTimeline {
    /// The most pods that were seen to be healthy at once; nil where nobody looked.
    fileprivate func maxHealthy(from start: Instant, through end: Instant) -> Int? {
        observedSteps(from: start, through: end).map(\.healthy).max()
    }

    /// When fewer pods were first seen than this, after as many were last seen by the eviction. Nil where there never were fewer.
    fileprivate func loss(of count: Int?, since start: Instant, by eviction: Instant, to end: Instant) -> Instant? {
        let seen = observedSteps(from: start, through: end)
        let whole = seen.lastIndex { $0.at <= eviction && $0.hasHealthyPods(count) }
        return seen.dropFirst(whole.map { $0 + 1 } ?? 0).first { !$0.hasHealthyPods(count) }?.at
    }

    /// The first moment from then on at which so many pods were seen to be healthy, or all that were wanted then.
    fileprivate func next(healthy count: Int?, from start: Instant) -> Instant? {
        if let step = step(at: start), step.hasHealthyPods(count) { return start }
        return steps[indexOfStep(after: start)...].first { $0.hasHealthyPods(count) }?.at
    }

    /// What was seen last at the start, and then until the end. A campaign asks for thousands of pods: none may cost a look at
    /// all steps.
    private func observedSteps(from start: Instant, through end: Instant) -> [Step] {
        let next = indexOfStep(after: start)
        let first = Array(steps[max(next - 1, 0)..<next])
        return (first + steps[next...].prefix(while: { $0.at <= end })).filter(\.observed)
    }
}

extension HealthTimeline.Step {
    /// So many pods were seen to be healthy, or all that were wanted.
    fileprivate func hasHealthyPods(_ count: Int?) -> Bool { observed && healthy >= min(count ?? wanted, wanted) }
}
