package import ClusterModel
import Reporting

/// One site as its reports tell it: the same facts for the table, the page and programs.
package struct SiteStatus: Hashable, Sendable, Encodable {
    package var site: String
    package var cluster: String
    /// What orders name as `cluster`.
    package var identity: String
    /// When the last report was written.
    package var lastReportAt: Instant
    /// No report for so long that somebody should look.
    package var isSilent: Bool
    package var release: String
    /// Of the last order that was taken.
    package var serial: Int
    /// What users have had, against what was promised to them.
    package var availability: SiteReport.AvailabilitySummary?
    /// The last window and the last success of each entry of its standing order.
    package var maintenance: MaintenanceStatusReport?
    /// Until the agent's client certificate ends; negative after that.
    package var certificateDaysLeft: Int?
    /// The last ones, the newest first.
    package var runs: [SiteReport.Run]
    /// What goes on only once a person agrees, or a time comes.
    package var waiting: [String]
    /// What stands in the way, the worst first.
    package var problems: [String]
    /// What is good to know of the last order, and needs nobody.
    package var notes: [String]
    /// The cluster's health, where an order asked for it last.
    package var findings: [String]?

    /// Who says nothing for so long needs a look.
    private static let silenceThreshold = Duration.seconds(2 * 3600)
    private static let maxShownRuns = 5
    /// As `evenkeel doctor` has it.
    private static let certificateWarningDays = 30

    /// - Parameter reports: those of one site, in any order.
    package init?(_ reports: [SiteReport], now: Instant) {
        let reports = SiteReportFolder.sortedByTime(reports, now: now)
        guard let last = reports.last else { return nil }
        (site, cluster, identity, lastReportAt) = (last.site, last.clusterName, last.identity, last.at)
        (release, serial, availability) = (last.release, last.serial, last.availability)
        isSilent = now.since(last.at) > Self.silenceThreshold
        findings = reports.last { $0.findings != nil }?.findings
        notes = reports.last { $0.serial == last.serial && $0.notes != nil }?.notes ?? []
        runs = Self.runs(reports)
        waiting = (last.unsigned ?? []).map { "\($0.order): \($0.reason)" }
        problems = isSilent ? ["it is silent"] : []
        if let fetchError = last.fetchError { problems.append("it gets no orders: \(fetchError)") }
        if let clusterError = last.clusterError { problems.append("it cannot reach its cluster: \(clusterError)") }
        if let run = last.run { add(run) }
        addStandingOrder(of: last, now: now)
        addMaintenance(of: last)
        if let end = last.certificateExpiry { addCertificate(endingAt: end, now: now) }
        for missed in (last.availability?.objectives ?? []).filter({ $0.isMet == false }) {
            let (actual, target) = (
                ReportNumberFormatter.percent(missed.availability), ReportNumberFormatter.percent(missed.target)
            )
            problems.append("workloads were available for \(actual) of the time, and the objective is \(target)")
        }
        // A later order is the answer to what was refused before.
        let unsigned = Set((last.unsigned ?? []).map(\.order))
        var seen: Set<String> = []
        for failure in reports.filter({ $0.serial == last.serial }).reversed().flatMap({ $0.failures.reversed() })
        where !unsigned.contains(failure.order) && seen.insert(failure.order).inserted {
            problems.append("\(failure.order): \(failure.reason)")
        }
    }

    private mutating func add(_ run: SiteReport.Run) {
        if run.state == "running" {
            if let reason = run.reason { waiting.append("\(run.run): \(reason)") }
            return
        }
        // Only a standing order continues its run by itself.
        if run.maintenance != nil, run.stoppedBy == "window" {
            waiting.append("\(run.run) waits for its next window")
        } else if run.maintenance != nil, run.stoppedBy == "service" {
            waiting.append("\(run.run) waits for the agent to continue it")
        } else if run.state == "paused" {
            problems.append("\(run.run) waits for a person: \(run.reason ?? "it was paused")")
        } else if ["halted", "brokenOff"].contains(run.state) {
            problems.append(run.reason ?? "the run has stopped")
        }
        if let cordoned = run.nodesCordoned, cordoned > 0 {
            problems.append("\(run.run) has left \(cordoned.counted("node")) cordoned")
        }
    }

    private mutating func addCertificate(endingAt end: Instant, now: Instant) {
        let days = Int((Double(end.since(now).components.seconds) / 86_400).rounded(.down))
        certificateDaysLeft = days
        if days < 0 {
            problems.append("its client certificate has ended: renew it")
        } else if days < Self.certificateWarningDays {
            problems.append("its client certificate ends in \(days.counted("day")): renew it")
        }
    }

    private static func runs(_ reports: [SiteReport]) -> [SiteReport.Run] {
        var runs: [SiteReport.Run] = []
        for run in reports.reversed().compactMap(\.run) where !runs.contains(where: { $0.run == run.run }) {
            runs.append(run)
        }
        return Array(runs.prefix(maxShownRuns))
    }

    /// Those of all sites, by their names.
    ///
    /// - Parameter unsigned: the sites whose last report is not believed.
    package static func all(_ reports: [SiteReport], unsigned: Set<String> = [], now: Instant) -> [SiteStatus] {
        var entries = Dictionary(grouping: reports, by: \.site).values.compactMap { SiteStatus($0, now: now) }
        for index in entries.indices where unsigned.contains(entries[index].site) {
            entries[index].problems.insert("its last report is not signed with its key", at: 0)
        }
        return entries.sorted { $0.site < $1.site }
    }

    private enum CodingKeys: String, CodingKey {
        case site, cluster, identity
        case lastReportAt = "heard"
        case isSilent, release, serial
        case availability = "service"
        case maintenance, certificateDaysLeft, runs, waiting
        case problems = "troubles"
        case notes, findings
    }
}

extension SiteStatus {
    /// Whether the site needs a person, as every form says it.
    var state: (word: String, style: String) {
        problems.isEmpty ? waiting.isEmpty ? ("good", "good") : ("waits", "warn") : ("needs you", "bad")
    }
}

extension [SiteStatus] {
    /// Those that need a person, those that wait, and the others.
    var sortedByUrgency: [SiteStatus] {
        let ranks = ["needs you": 0, "waits": 1]
        return enumerated().sorted {
            (ranks[$0.element.state.word] ?? 2, $0.offset) < (ranks[$1.element.state.word] ?? 2, $1.offset)
        }.map(\.element)
    }
}

extension SiteReport.Run {
    /// `finished, 4 of 4 nodes`
    var summaryText: String { "\(state == "brokenOff" ? "crashed" : state), \(nodesDone) of \(nodesTotal) nodes" }
}

extension SiteReport.AvailabilitySummary {
    /// No percentage stands for a time of which too little was seen.
    var availabilityText: String {
        guard let availability else { return "no data" }
        if let coverage, !MonitoringCoverageThreshold.isEnough(coverage) { return "not known" }
        return ReportNumberFormatter.percent(availability)
    }

    /// Whether every promise was kept.
    var areObjectivesMet: Bool { objectives.allSatisfy { $0.isMet != false } }

    /// `2 of 3 kept`; empty where nothing was promised.
    var objectivesText: String {
        let known = objectives.compactMap(\.isMet)
        if known.isEmpty { return objectives.isEmpty ? "" : "no data" }
        return "\(known.count(where: \.self)) of \(known.count) kept"
    }
}
