import Availability
import ClusterModel

/// A time in which a node was out of service: from its cordon until it was uncordoned, whoever did either.
struct NodeCordonPeriod {
    var interval: Interval
    /// The part in which somebody worked on the node: until the run came to its end, or a person was done. What fails later in
    /// a node that was forgotten fails for a reason of its own.
    private(set) var maintenanceInterval: Interval
    /// Evenkeel has drained the node, in a run or for a person.
    var isMaintenance: Bool
    /// The node failed in the run.
    var failed: Bool
    /// Until when the cordon is certain, where nobody has written down its end.
    private var knownCordonedUntil: Instant?

    /// By node, as runs, drains by hand and watchers tell it.
    static func all(
        _ runs: [AnalyzedRun],
        _ schedulable: [String: HealthTimeline],
        now: Instant
    ) -> [String: [NodeCordonPeriod]] {
        var all: [String: [NodeCordonPeriod]] = [:]
        for run in runs {
            for timeline in run.nodeTimelines {
                for absence in timeline.outOfServicePeriods {
                    let last = all[timeline.name]?.popLast()
                    var known = [last?.endingBefore(absence.interval.start)].compactMap(\.self)
                    known.append(NodeCordonPeriod(absence, in: run, schedulable[timeline.name]))
                    all[timeline.name, default: []] += known
                }
            }
        }
        for (node, seen) in schedulable {
            let known = all[node, default: []].map(\.interval)
            guard let first = seen.steps.first?.at else { continue }
            let cordons = seen.outages(in: Interval(from: first, to: now)).map { Interval(from: $0.start, to: $0.end) }
            // What a watcher sees of a cordon that a record tells of begins with that, and may end a look later.
            all[node, default: []] += cordons.filter { cordon in !known.contains { $0.containsStart(of: cordon) } }.map
            {
                NodeCordonPeriod(interval: $0, isMaintenance: false, failed: false)
            }
        }
        return all
    }

    private init(interval: Interval, isMaintenance: Bool, failed: Bool) {
        (self.interval, maintenanceInterval, self.isMaintenance, self.failed) = (
            interval, interval, isMaintenance, failed
        )
    }

    /// - Parameter seen: what a watcher has seen of the node's cordon, which ends one that no record ends.
    private init(_ absence: NodeTimeline.OutOfServicePeriod, in run: AnalyzedRun, _ seen: HealthTimeline?) {
        self.init(interval: absence.interval, isMaintenance: !run.isCordonOnly, failed: absence.failed)
        let end = run.window.interval.end
        if !run.isManualDrain { maintenanceInterval.end = min(maintenanceInterval.end, end) }
        if absence.isOver || interval.end <= end { return }
        knownCordonedUntil = end
        guard let seen else { return }
        // What was seen before that is older than the cordon.
        let first = max(end, interval.start + VoluntaryDisruptions.clockTolerance)
        let steps = seen.steps[max(0, seen.indexOfStep(after: first) - 1)...]
        if let open = steps.first(where: { $0.observed && !$0.isDown }) {
            interval.end = min(interval.end, max(end, open.at))
        }
    }

    /// The same once another run has cordoned the node anew: somebody had uncordoned it before, and nobody knows when.
    private func endingBefore(_ next: Instant) -> NodeCordonPeriod {
        guard let knownCordonedUntil, interval.end > next else { return self }
        var ended = self
        ended.interval.end = knownCordonedUntil
        return ended
    }
}

extension Interval {
    fileprivate func containsStart(of other: Interval) -> Bool {
        start + (.zero - VoluntaryDisruptions.clockTolerance) <= other.start && other.start < end
    }
}
