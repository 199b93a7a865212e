package import Availability
package import ClusterModel
package import Planning
package import Rollout

/// Tracks the maintenance phases of each node during a run, for a live Gantt chart.
package struct NodeGanttBars: Sendable {
    /// One maintenance phase of a node. If the phase is unfinished, its bar ends at the time passed to `bars(at:)`.
    package struct Bar: Hashable, Sendable {
        package var part: AvailabilityReport.MaintenancePhaseInterval.MaintenancePhase
        package var interval: TimeRange
    }

    private var timelines: NodeTimelines
    private var recoveries = WorkloadRecoveryTimes()

    package init(of plan: Plan) { timelines = NodeTimelines(of: plan) }

    package mutating func add(_ events: [TimestampedRunEvent], samples: [RunHealthSample]) {
        recoveries.add(samples)
        for entry in events { timelines.apply(entry.event, at: entry.at) }
    }

    /// Returns the bars by node name. Nodes whose maintenance has not begun are omitted.
    package func bars(at now: Instant) -> [String: [Bar]] {
        var timelines = timelines
        timelines.close(at: now, recoveries)
        return Dictionary(
            uniqueKeysWithValues: timelines.all.filter { !$0.spans.isEmpty }.map { timeline in
                (timeline.name, timeline.spans.map { Bar(part: $0.part, interval: $0.interval) })
            }
        )
    }
}
