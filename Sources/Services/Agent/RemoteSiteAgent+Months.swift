import Availability
import ClusterModel
import Config
import Foundation
import Operations
import Orders
import Reporting
import Rollout
import Scheduler
import Support

/// Reports the site's months. That reads all their records, so it is done rarely, and when something has changed.
extension RemoteSiteAgent {
    func month(of instant: Instant) throws -> ReportPeriod {
        let zone = settings.timeZone ?? .current
        let name = String(LocalTimeFormatter(zone).text(instant).prefix("2026-11".count))
        guard let period = ReportPeriod(month: name, zone: zone) else {
            throw UserError("invalid month \(name)")
        }
        return period
    }

    /// Returns a text that changes with each interval, month, order, run and change of the objectives.
    private func occasion(
        everyHours hours: Int64,
        _ status: RunStatusReport?,
        _ record: PersistedAgentState
    ) throws -> String {
        let parts: [String?] = [
            "\(time.now.milliseconds / (hours * 3_600_000))", try month(of: time.now).name, "\(record.serial)",
            status?.run,
            status?.state.rawValue, "\(settings.sendsMonthlyReports)", try maintenance.settings().reportSettingsYAML,
        ]
        return try SignedDocument(parts).digest
    }

    func updateFacts(_ status: RunStatusReport?, _ record: inout PersistedAgentState) async throws {
        let (operations, occasion) = (maintenance.operations, try occasion(everyHours: 1, status, record))
        let month = try month(of: time.now)
        var facts = record.facts ?? SiteFacts(month: month.name)
        let isDue = occasion != record.factsOccasion
        if isDue, cluster.connectionError == nil, let cluster = try await operations.cluster(maintenance.settings) {
            facts.addVersions(of: cluster)
            facts.lastPatch = try await operations.lastMaintenance() ?? facts.lastPatch
            record.factsOccasion = occasion
        }
        if isDue || facts.objectives.contains(where: { !$0.hasData }) {
            let settings = try maintenance.settings()
            let elapsed = ReportPeriod(
                TimeRange(from: month.interval.start, to: time.now),
                name: month.name,
                zone: month.zone
            )
            facts.addObjectives(
                of: settings,
                settings.objectives.isEmpty ? nil : try await operations.report(on: elapsed)
            )
        }
        (facts.month, facts.isMeasuring) = (month.name, operations.isMeasuring)
        record.facts = facts
    }

    /// Writes this month and the last one each day, so that a lost file is replaced.
    func writeMonthlyReports(
        to outbox: String,
        _ status: RunStatusReport?,
        _ record: inout PersistedAgentState
    ) async throws {
        let occasion = try occasion(everyHours: 24, status, record)
        guard settings.sendsMonthlyReports, status?.state != .running, occasion != record.monthsOccasion else { return }
        let present = try month(of: time.now)
        for period in Set([present, present.previous] + (try (record.notedIncidents ?? []).map(month))) {
            guard let report = try await maintenance.operations.report(on: period, hasEvidence: true) else { return }
            if report.observation.secondsObserved == 0, report.runs.isEmpty { continue }
            let text = try await signed(MonthlySiteReport(report, of: site, in: period, at: time.now))
            try AtomicFile.write(text.fileContents, to: "\(outbox)/\(MonthlySiteReport.fileName(of: period.name))")
            if period == present { record.monthsOccasion = occasion }
        }
        record.notedIncidents = nil
    }
}
