import Availability
import ClusterModel
import Rollout

/// A period in which a node was out of service, from its cordon to its uncordon. The cordon can come from Evenkeel, a
/// user or another tool.
struct NodeCordonPeriod {
    var interval: TimeRange
    /// The part of the period in which a run or a person worked on the node. Node downtime after this part counts as
    /// unplanned.
    private(set) var maintenanceInterval: TimeRange
    /// True if Evenkeel drained the node, in a run or in a manual drain.
    var isMaintenance: Bool
    /// True for one period of each maintenance. See ``NodeTimeline/OutOfServicePeriod/countsAsMaintenance``.
    private(set) var isCounted = false
    /// True if the node's maintenance failed in the run.
    var failed: Bool
    /// The last time at which the node is known to have been cordoned. Set only if the uncordon was not recorded.
    private var knownCordonedUntil: Instant?

    /// Returns the periods by node name, combined from runs, manual drains and `evenkeel watch`.
    static func all(
        _ runs: [RunAvailabilityData],
        _ schedulable: [String: HealthTimeline],
        now: Instant
    ) -> [String: [NodeCordonPeriod]] {
        var all: [String: [NodeCordonPeriod]] = [:]
        for run in runs {
            for timeline in run.nodeTimelines {
                for recordedCordon in timeline.outOfServicePeriods {
                    let last = all[timeline.name]?.popLast()
                    var known = [last?.endingBefore(recordedCordon.interval.start)].compactMap(\.self)
                    let period = NodeCordonPeriod(recordedCordon, in: run, schedulable[timeline.name])
                    known.append(run.nextCordons[timeline.name].map(period.endingBefore) ?? period)
                    all[timeline.name, default: []] += known
                }
            }
        }
        for (node, cordonStates) in schedulable {
            let known = all[node, default: []].map(\.interval)
            guard let first = cordonStates.dataPoints.first?.at else { continue }
            let cordons = cordonStates.outages(in: TimeRange(from: first, to: now)).map {
                TimeRange(from: $0.start, to: $0.end)
            }
            // Add the cordons that `evenkeel watch` saw. Skip those that begin within a known period, so that no cordon
            // is counted twice.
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

    /// Creates the period from a cordon that a run has recorded. If the run recorded no uncordon, `cordonStates`
    /// supplies the end. That data comes from `evenkeel watch`.
    private init(
        _ recordedCordon: NodeTimeline.OutOfServicePeriod,
        in run: RunAvailabilityData,
        _ cordonStates: HealthTimeline?
    ) {
        self.init(
            interval: recordedCordon.interval,
            isMaintenance: !run.timeline.isCordonOnly,
            failed: recordedCordon.failed
        )
        isCounted = isMaintenance && recordedCordon.countsAsMaintenance
        let end = run.interval.end
        if !run.timeline.isManualDrain { maintenanceInterval.end = min(maintenanceInterval.end, end) }
        if recordedCordon.isOver || interval.end <= end { return }
        knownCordonedUntil = end
        guard let cordonStates else { return }
        // Look for the uncordon only from this time on. Earlier data might come from before the cordon, and be mistaken
        // for the uncordon.
        let first = max(end, interval.start + VoluntaryDisruptions.clockTolerance)
        let steps = cordonStates.dataPoints[max(0, cordonStates.indexOfDataPoint(after: first) - 1)...]
        if let open = steps.first(where: { $0.observed && !$0.isDown }) {
            interval.end = min(interval.end, max(end, open.at))
        }
    }

    /// Handles a missing uncordon record. A later cordon proves that this period has ended. So end the period at
    /// `knownCordonedUntil`.
    private func endingBefore(_ nextCordonAt: Instant) -> NodeCordonPeriod {
        guard let knownCordonedUntil, interval.end > nextCordonAt else { return self }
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
