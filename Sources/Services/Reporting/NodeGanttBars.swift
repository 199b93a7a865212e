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

    private var stories: NodeTimelines

    package init(of plan: Plan) { stories = NodeTimelines(of: plan) }

    package mutating func add(_ events: [RecordedEvent]) {
        for entry in events { stories.apply(entry.event, at: entry.at) }
    }

    /// By node, without those that have not left service.
    package func bars(at now: Instant) -> [String: [Bar]] {
        var stories = stories
        stories.close(at: now)
        return Dictionary(
            uniqueKeysWithValues: stories.all.filter { !$0.spans.isEmpty }.map { story in
                (story.name, story.spans.map { Bar(part: $0.part, interval: $0.interval) })
            }
        )
    }
}
