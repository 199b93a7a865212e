package import Availability
package import ClusterModel
package import Foundation
import Rollout

/// A run as its record and a watcher beside it tell it: a period like any other, and for programs a report of its own.
package struct RunReport: Sendable {
    private let entry: Ledger.RunEntry
    private let watch: WatchRecord
    private let probes: [ProbeRecord]
    private let now: Instant

    package init(_ entry: Ledger.RunEntry, watch: WatchRecord = WatchRecord(), probes: [ProbeRecord] = [], now: Instant)
    {
        (self.entry, self.watch, self.probes, self.now) = (entry, watch, probes, now)
    }

    /// What `evenkeel report --output json` prints of a run.
    package var facts: Report {
        Report(
            run: entry.run,
            plan: entry.plan,
            events: entry.events,
            samples: entry.samples,
            watch: watch,
            probes: probes,
            now: now,
            isAtWork: entry.isAtWork
        )
    }

    /// - Parameter zone: in which its times are shown.
    package func period(in zone: TimeZone) -> PeriodReport {
        Ledger(cluster: entry.run.cluster, watch: watch, probes: probes, runs: [entry], now: now)
            .showing(onlyRun: entry.run.id)
            .report(on: ReportPeriod(entry.interval(now: now), name: entry.run.id, zone: zone))
    }
}
