package import ClusterModel
import Reporting

/// One site as its reports tell it: the same facts for the table, the page and programs.
package struct SiteStatus: Hashable, Sendable, Encodable {
    package var site: String
    package var cluster: String
    /// What orders name as `cluster`.
    package var identity: String
    /// When the last report was written.
    package var heard: Instant
    /// No report for so long that somebody should look.
    package var isSilent: Bool
    package var release: String
    /// Of the last order that was taken.
    package var serial: Int
    /// What users have had, against what was promised to them.
    package var service: SiteReport.AvailabilitySummary?
    /// The last window and the last success of each entry of its standing order.
    package var maintenance: MaintenanceStatusReport?
    /// Until the agent's client certificate ends; negative after that.
    package var certificateDaysLeft: Int?
    /// The last ones, the newest first.
    package var runs: [SiteReport.Run]
    /// What goes on only once a person agrees, or a time comes.
    package var waiting: [String]
    /// What stands in the way, the worst first.
    package var troubles: [String]
    /// What is good to know of the last order, and needs nobody.
    package var notes: [String]
    /// The cluster's health, where an order asked for it last.
    package var findings: [String]?

    /// Who says nothing for so long needs a look.
    private static let silence = Duration.seconds(2 * 3600)
    private static let shownRuns = 5
    /// As `evenkeel doctor` has it.
    private static let certificateWarningDays = 30

    /// - Parameter reports: those of one site, in any order.
    package init?(_ reports: [SiteReport], now: Instant) {
        let reports = SiteReportFolder.inOrder(reports, now: now)
        guard let last = reports.last else { return nil }
        (site, cluster, identity, heard) = (last.site, last.clusterName, last.identity, last.at)
        (release, serial, service) = (last.release, last.serial, last.service)
        isSilent = now.since(last.at) > Self.silence
        findings = reports.last { $0.findings != nil }?.findings
        notes = reports.last { $0.serial == last.serial && $0.notes != nil }?.notes ?? []
        runs = Self.runs(reports)
        waiting = (last.unsigned ?? []).map { "\($0.order): \($0.reason)" }
        troubles = isSilent ? ["it is silent"] : []
        if let deafness = last.deafness { troubles.append("it gets no orders: \(deafness)") }
        if let trouble = last.clusterTrouble { troubles.append("it cannot reach its cluster: \(trouble)") }
        if let run = last.run { add(run) }
        addStandingOrder(of: last, now: now)
        addMaintenance(of: last)
        if let end = last.certificateEnds { addCertificate(endingAt: end, now: now) }
        for missed in (last.service?.objectives ?? []).filter({ $0.kept == false }) {
            let (had, wanted) = (
                ReportNumberFormatter.percent(missed.availability), ReportNumberFormatter.percent(missed.target)
            )
            troubles.append("workloads were available for \(had) of the time, and the objective is \(wanted)")
        }
        // A later order is the answer to what was refused before.
        let unsigned = Set((last.unsigned ?? []).map(\.order))
        var seen: Set<String> = []
        for refusal in reports.filter({ $0.serial == last.serial }).reversed().flatMap({ $0.refusals.reversed() })
        where !unsigned.contains(refusal.order) && seen.insert(refusal.order).inserted {
            troubles.append("\(refusal.order): \(refusal.reason)")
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
            troubles.append("\(run.run) waits for a person: \(run.reason ?? "it was paused")")
        } else if ["halted", "brokenOff"].contains(run.state) {
            troubles.append(run.reason ?? "the run has stopped")
        }
        if let cordoned = run.nodesCordoned, cordoned > 0 {
            troubles.append("\(run.run) has left \(cordoned.counted("node")) cordoned")
        }
    }

    private mutating func addCertificate(endingAt end: Instant, now: Instant) {
        let days = Int((Double(end.since(now).components.seconds) / 86_400).rounded(.down))
        certificateDaysLeft = days
        if days < 0 {
            troubles.append("its client certificate has ended: renew it")
        } else if days < Self.certificateWarningDays {
            troubles.append("its client certificate ends in \(days.counted("day")): renew it")
        }
    }

    private static func runs(_ reports: [SiteReport]) -> [SiteReport.Run] {
        var runs: [SiteReport.Run] = []
        for run in reports.reversed().compactMap(\.run) where !runs.contains(where: { $0.run == run.run }) {
            runs.append(run)
        }
        return Array(runs.prefix(shownRuns))
    }

    /// Those of all sites, by their names.
    ///
    /// - Parameter unsigned: the sites whose last report is not believed.
    package static func all(_ reports: [SiteReport], unsigned: Set<String> = [], now: Instant) -> [SiteStatus] {
        var entries = Dictionary(grouping: reports, by: \.site).values.compactMap { SiteStatus($0, now: now) }
        for index in entries.indices where unsigned.contains(entries[index].site) {
            entries[index].troubles.insert("its last report is not signed with its key", at: 0)
        }
        return entries.sorted { $0.site < $1.site }
    }
}

extension SiteStatus {
    /// Whether the site needs a person, as every form says it.
    var state: (word: String, style: String) {
        troubles.isEmpty ? waiting.isEmpty ? ("good", "good") : ("waits", "warn") : ("needs you", "bad")
    }
}

extension [SiteStatus] {
    /// Those that need a person, those that wait, and the others.
    var inOrderOfNeed: [SiteStatus] {
        let ranks = ["needs you": 0, "waits": 1]
        return enumerated().sorted {
            (ranks[$0.element.state.word] ?? 2, $0.offset) < (ranks[$1.element.state.word] ?? 2, $1.offset)
        }.map(\.element)
    }
}

extension SiteReport.Run {
    /// `finished, 4 of 4 nodes`
    var words: String { "\(state == "brokenOff" ? "crashed" : state), \(nodesDone) of \(nodesTotal) nodes" }
}

extension SiteReport.AvailabilitySummary {
    /// No percentage stands for a time of which too little was seen.
    var availabilityText: String {
        guard let availability else { return "no data" }
        if let coverage, !MonitoringCoverageThreshold.isEnough(coverage) { return "not known" }
        return ReportNumberFormatter.percent(availability)
    }

    /// Whether every promise was kept.
    var isKept: Bool { objectives.allSatisfy { $0.kept != false } }

    /// `2 of 3 kept`; empty where nothing was promised.
    var promises: String {
        let known = objectives.compactMap(\.kept)
        if known.isEmpty { return objectives.isEmpty ? "" : "no data" }
        return "\(known.count(where: \.self)) of \(known.count) kept"
    }
}
