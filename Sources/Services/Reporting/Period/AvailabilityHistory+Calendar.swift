import Availability
import ClusterModel
import Foundation
import PlanModel
import Rollout

/// The days of a period, and the maintenance on them.
extension AvailabilityHistory {
    private static let longestCalendar: Duration = .seconds(367 * 86_400)

    func days(
        in window: TimeRange,
        zone: TimeZone,
        about focus: ReportScope,
        judged: [TimeRange],
        _ incidents: [RecordedIncident]
    ) -> [AvailabilityReport.Day] {
        if window.duration > Self.longestCalendar { return [] }
        let cordons = knownNodes.filter(focus.includes(node:)).flatMap { outOfServiceIntervals(of: $0) }
            .filter(\.isCounted).map(\.interval.start)
        return Self.calendarDays(in: window, zone: zone).map { day, weekday in
            let today = incidents.filter { $0.outages.contains { $0.isDown(in: day) } }
            let time = Downtime(of: today.flatMap(\.outages), in: day)
            let observed = (judged.clipped(to: day) + time.all).union.duration
            return AvailabilityReport.Day(
                date: String(LocalTimeFormatter(zone).text(day.start).prefix(10)),
                weekday: weekday,
                secondsObserved: observed.seconds,
                secondsUnobserved: (day.duration - observed).seconds,
                known: MinimumMonitoredTimeCheck.isEnough(observed / day.duration),
                secondsDown: time.all.duration.seconds,
                secondsDownPlanned: time.planned.duration.seconds,
                secondsExcluded: time.excluded.duration.seconds,
                incidents: today.map(\.id.description),
                maintenances: cordons.count { day.containsInstant($0) }
            )
        }
    }

    private static func calendarDays(in window: TimeRange, zone: TimeZone) -> [(time: TimeRange, weekday: Int)] {
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = zone
        var days: [(time: TimeRange, weekday: Int)] = []
        var start = window.start
        while start < window.end {
            let date = Date(timeIntervalSince1970: Double(start.milliseconds) / 1000)
            guard let midnight = calendar.dateInterval(of: .day, for: date)?.end, midnight > date else { break }
            let end = min(window.end, Instant(milliseconds: Int64(midnight.timeIntervalSince1970.rounded()) * 1000))
            // Foundation counts from 1 for Sunday.
            days.append((TimeRange(from: start, to: end), (calendar.component(.weekday, from: date) + 5) % 7 + 1))
            start = end
        }
        return days
    }

    func maintained(
        in window: TimeRange,
        about focus: ReportScope,
        _ incidents: [RecordedIncident]
    ) -> [AvailabilityReport.MaintenanceSummary] {
        let outages = incidents.flatMap(\.outages).filter { $0.isDown(in: window) }
        let caused = Dictionary(grouping: outages) { run(causing: $0) }
        return listedRuns(in: window).compactMap { account in
            let nodes = account.nodeTimelines.filter { timeline in
                focus.includes(node: timeline.name)
                    && timeline.outOfServicePeriods.contains { window.containsInstant($0.interval.start) }
            }
            let hasTasks = !focus.isNode && !account.taskPeriods.clipped(to: window).isEmpty
            let api = focus.isNode ? [] : controlPlane.outages.filter { $0.run == account.run.id }.flatMap(\.down)
            let down = (Downtime(of: caused[account.run.id, default: []], in: window).all + api.clipped(to: window))
                .union
            if nodes.isEmpty, !hasTasks, down.isEmpty { return nil }
            let worked = account.outOfServiceIntervals().map(\.end) + [account.interval.end]
            return AvailabilityReport.MaintenanceSummary(
                run: account.run.id,
                kind: account.maintenanceKind,
                version: account.plan.request.installedVersion?.description,
                playbook: account.plan.playbook.map {
                    URL(fileURLWithPath: $0.file).deletingPathExtension().lastPathComponent
                },
                from: max(account.interval.start, window.start).description,
                to: min(worked.max() ?? window.end, window.end).description,
                nodesDone: nodes.filter(\.isMaintained).map(\.name),
                nodesNotDone: nodes.filter { !$0.isMaintained }.map(\.name),
                secondsDown: down.duration.seconds
            )
        }
    }

    /// Returns the ID of the run or manual drain whose work began the outage.
    private func run(causing outage: RecordedOutage) -> String? {
        let start = outage.seen.start
        if let id = outage.workload,
            let run = disruptions.cause(of: id, at: start)?.run ?? disruptions.task(affecting: id, at: start)?.run
                ?? disruptions.failedMaintenance(affecting: id, during: outage.seen)?.run
        {
            return run
        }
        if let failed = disruptions.failedWork(during: outage.seen),
            reasons(of: outage).first?.code == .failedMaintenance
        {
            return failed.run
        }
        return runs.last { run in
            run.outOfServiceIntervals { $0 == outage.affected }.contains { $0.containsInstant(start) }
        }?.run.id
    }
}

extension RunAvailabilityData {
    fileprivate var maintenanceKind: AvailabilityReport.MaintenanceSummary.Kind {
        if timeline.isManualDrain { return .drain }
        if case .replace = plan.request.purpose { return .replacement }
        return plan.request.installedVersion == nil ? .maintenance : .upgrade
    }
}
