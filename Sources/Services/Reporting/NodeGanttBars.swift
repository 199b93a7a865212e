package import Availability
package import ClusterModel
package import Planning
package import Rollout

/// The times that the nodes of a run were out of service, part by part, while the run goes on.
package struct NodeGanttBars: Sendable {
    /// A part of a node's time out of service; one that goes on ends at the moment that was asked for.
    package struct Bar: Hashable, Sendable {
        package var part: PeriodReport.PhaseSpan.MaintenancePhase
        package var interval: Interval
    }

    private var timelines: NodeTimelines

    package init(of plan: Plan) { timelines = NodeTimelines(of: plan) }

    package mutating func add(_ events: [RecordedEvent]) {
        for entry in events { timelines.apply(entry.event, at: entry.at) }
    }

    /// By node, without those that have not left service.
    package func bars(at now: Instant) -> [String: [Bar]] {
        var timelines = timelines
        timelines.close(at: now)
        return Dictionary(
            uniqueKeysWithValues: timelines.all.filter { !$0.spans.isEmpty }.map { timeline in
                (timeline.name, timeline.spans.map { Bar(part: $0.part, interval: $0.interval) })
            }
        )
    }
}
