package import Availability
package import ClusterModel
package import Foundation
package import Rollout

/// Builds the reports of one run from its journal and the records of `evenkeel watch`.
package struct RunReportBuilder: Sendable {
    package let history: AvailabilityHistory

    package init(
        _ entry: AvailabilityHistory.RunLoadedFromJournal,
        watch: RecordedClusterHealth = RecordedClusterHealth(),
        probes: [ProbeMeasurements] = [],
        now: Instant
    ) {
        history = AvailabilityHistory(cluster: entry.run.cluster, watch: watch, probes: probes, runs: [entry], now: now)
            .showing(onlyRun: entry.run.id)
    }

    package var timeline: RunTimeline { history.runs[0].timeline }

    /// The report that `evenkeel report --output json` prints for a run.
    package var jsonReport: SingleRunReport { SingleRunReport(history) }

    /// The nodes without the time in which they kept their pods until another node was back.
    package var nodesWithOwnDrainTimes: [SingleRunReport.Node] {
        history.runs[0].nodeTimelines.map { timeline in
            var node = timeline.summary
            node.drain = max(0, node.drain - self.timeline.evictions.waits[node.node, default: .zero].seconds)
            return node
        }
    }

    /// The time spent on downloads and checks before the first node began maintenance. Nil if the run also paused,
    /// was resumed or ran a task in that time.
    package var preparationSeconds: Double? {
        let starts = history.runs[0].nodeTimelines.compactMap(\.spans.first?.interval.start)
        guard let first = starts.min() else { return nil }
        let isInterrupted = timeline.events.prefix { $0.at <= first }.contains {
            switch $0.event {
            case .nodeStartsPaused, .resumed: true
            default: $0.event.task != nil
            }
        }
        return isInterrupted ? nil : first.since(timeline.record.startedAt).seconds
    }

    /// Builds a report that covers exactly the time of this run, with times shown in `zone`.
    package func availabilityReport(in zone: TimeZone) -> AvailabilityReport {
        history.report(on: period(in: zone))
    }

    package func period(in zone: TimeZone) -> ReportPeriod {
        ReportPeriod(history.runs[0].interval, name: timeline.record.id, zone: zone)
    }
}
