import Availability
import ClusterModel

/// A period in which a node was out of service, from its cordon to its uncordon. The cordon may come from Evenkeel, a
/// user or another tool.
struct NodeCordonPeriod {
    var interval: TimeRange
    /// The part of the cordon period in which a run or a person worked on the node. A run may end and leave the node
    /// cordoned, so this part can be shorter than the whole period. Node downtime after this part counts as unplanned.
    private(set) var maintenanceInterval: TimeRange
    /// True if Evenkeel drained the node, in a run or in a manual drain.
    var isMaintenance: Bool
    /// True if the node's maintenance failed in the run.
    var failed: Bool
    /// The last time at which the node is known to have been cordoned. Set only if the uncordon was not recorded.
    private var knownCordonedUntil: Instant?

    /// Returns the periods by node name, combined from runs, manual drains and `evenkeel watch`.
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
            let cordons = seen.outages(in: TimeRange(from: first, to: now)).map {
                TimeRange(from: $0.start, to: $0.end)
            }
            // Add the cordons that `evenkeel watch` saw, but do not count a cordon twice. A run or a manual drain may
            // have recorded the same cordon, possibly with another end time. So skip a cordon if it begins within such
            // a recorded period.
            all[node, default: []] += cordons.filter { cordon in !known.contains { $0.containsStart(of: cordon) } }.map
            {
                NodeCordonPeriod(interval: $0, isMaintenance: false, failed: false)
            }
        }
        return all
    }

    private init(interval: TimeRange, isMaintenance: Bool, failed: Bool) {
        (self.interval, maintenanceInterval, self.isMaintenance, self.failed) = (
            interval, interval, isMaintenance, failed
        )
    }

    /// Creates the period from a cordon that a run has recorded.
    ///
    /// - Parameter seen: the node's cordon state over time, as recorded by `evenkeel watch`. If no run has recorded the
    ///   uncordon, the end of the period is taken from `seen`.
    private init(_ absence: NodeTimeline.OutOfServicePeriod, in run: AnalyzedRun, _ seen: HealthTimeline?) {
        self.init(interval: absence.interval, isMaintenance: !run.isCordonOnly, failed: absence.failed)
        let end = run.window.interval.end
        if !run.isManualDrain { maintenanceInterval.end = min(maintenanceInterval.end, end) }
        if absence.isOver || interval.end <= end { return }
        knownCordonedUntil = end
        guard let seen else { return }
        // `first` is the time where the search for the uncordon starts. Earlier observations may still show the node as
        // schedulable from before the cordon, which would look like an uncordon.
        let first = max(end, interval.start + VoluntaryDisruptions.clockTolerance)
        let steps = seen.steps[max(0, seen.indexOfStep(after: first) - 1)...]
        if let open = steps.first(where: { $0.observed && !$0.isDown }) {
            interval.end = min(interval.end, max(end, open.at))
        }
    }

    /// Shortens this period if its uncordon was not recorded, and another run cordoned the node again at the time
    /// `next`. The node must have been uncordoned before `next`, but the exact time is unknown. So the period ends at
    /// the last time when the node was known to be cordoned.
    private func endingBefore(_ next: Instant) -> NodeCordonPeriod {
        guard let knownCordonedUntil, interval.end > next else { return self }
        var ended = self
        ended.interval.end = knownCordonedUntil
        return ended
    }
}

extension TimeRange {
    fileprivate func containsStart(of other: TimeRange) -> Bool {
        start + (.zero - VoluntaryDisruptions.clockTolerance) <= other.start && other.start < end
    }
}
