package import ClusterModel
import Config
package import Orders
import Reporting
import Rollout

/// The status of one site (a remote location with an Evenkeel agent), summarized from the agent's reports. Used for the
/// table, the HTML page and the JSON output.
package struct RemoteSiteStatus: Hashable, Sendable, Encodable {
    struct ReportedFailure: Hashable, Sendable {
        /// The serial number of the last order that the site had accepted at that time.
        var serial: Int
        var reason: LocalizableMessage
    }

    package var site: String
    package var cluster: String
    /// The ID of the cluster. An order (a signed instruction for the agent) must have this ID in its `cluster` field.
    package var identity: String
    package var lastReportAt: Instant
    /// True if the last report is older than the site's `orders.silentAfter`.
    package var isSilent: Bool
    package var release: String
    /// The serial number of the last order (a signed instruction) that the site's agent has accepted.
    package var serial: Int
    /// The measured availability, compared with the objectives.
    package var availability: RemoteSiteReport.AvailabilitySummary?
    /// For each scheduled maintenance of the site: the result of its last maintenance window, and its last success.
    package var maintenance: AgentScheduledMaintenanceStatus?
    /// The days until the agent's client certificate expires. Negative if it has expired.
    package var certificateDaysLeft: Int?
    /// The most recent runs, newest first.
    package var runs: [RemoteSiteReport.Run]
    /// What the site is waiting for, as text lines: missing signatures, or the reason why the run waits.
    package var waiting: [LocalizableMessage]
    /// Problems that need a person, the most severe first.
    package var problems: [LocalizableMessage]
    /// Informational messages about the last order (a signed instruction for the agent). The user need not act on them.
    package var notes: [LocalizableMessage]
    /// The findings of the last cluster health check that the agent was asked to run.
    package var findings: [String]?
    var facts: SiteFacts?
    var stagedOrders: [StagedOrderProgress]?
    var silentAfter: Duration
    /// The report from which the status is made.
    let lastReport: RemoteSiteReport
    /// The problems that make the last report no proof of the site's present state.
    var doubts: [LocalizableMessage] = []
    /// The orders that the site has not taken, the latest first.
    var refusals: [RemoteSiteReport.WorkOrderFailure] = []

    /// The last failure of each order in the site's reports, by the order's file name.
    private(set) var failuresByFile: [String: ReportedFailure] = [:]

    private static let maxShownRuns = 5
    /// Warn when the certificate expires within this many days. `evenkeel doctor` uses the same threshold.
    private static let certificateWarningDays = 30

    /// Summarizes the reports of one site. Returns nil if there are no reports.
    ///
    /// - Parameter reports: the reports of the site, in any sequence.
    package init?(_ reports: [RemoteSiteReport], now: Instant) {
        let reports = RemoteSiteReportFolder.sortedByTime(reports, now: now)
        guard let last = reports.last else { return nil }
        (site, cluster, identity, lastReportAt) = (last.site, last.clusterName, last.identity, last.at)
        (release, serial, availability) = (last.release, last.serial, last.availability)
        (facts, stagedOrders, lastReport) = (last.facts, last.stagedOrders, last)
        silentAfter = last.silentAfterSeconds.map { .seconds(max(0, $0)) } ?? RemoteAgentSettings().silentAfter
        isSilent = now.since(last.at) > silentAfter
        findings = reports.last { $0.findings != nil }?.findings
        notes = reports.last { $0.serial == last.serial && $0.notes != nil }?.notes ?? []
        runs = Self.runs(reports)
        for report in reports {
            for failure in report.failures {
                failuresByFile[failure.order] = ReportedFailure(serial: report.serial, reason: failure.reason)
            }
        }
        waiting = (last.unsigned ?? []).map { "\($0.order): \($0.reason)" }
        problems = isSilent ? ["the agent has stopped reporting"] : []
        if last.isFromFuture(now: now) {
            problems.append(
                """
                the site's clock is ahead by at least \(DurationFormatter.text(last.at.since(now))); synchronize it \
                with NTP
                """
            )
        }
        if let fetchError = last.fetchError { problems.append("the agent cannot fetch orders: \(fetchError)") }
        if let clusterError = last.clusterError {
            problems.append("the agent cannot reach the cluster: \(clusterError)")
        }
        (doubts, refusals) = (problems, last.unsigned ?? [])
        if let run = last.run { add(run) }
        addPresentOrder()
        addStandingOrder(of: last, now: now)
        addMaintenance(of: last)
        if let end = last.certificateExpiry { addCertificate(endingAt: end, now: now) }
        addObjectives()
        // List the rejected instructions as problems. Skip those that only need more signatures, and those that a newer
        // accepted instruction made obsolete.
        let unsigned = Set((last.unsigned ?? []).map(\.order))
        var seen: Set<String> = []
        for failure in reports.filter({ $0.serial == last.serial }).reversed().flatMap({ $0.failures.reversed() })
        where !unsigned.contains(failure.order) && seen.insert(failure.order).inserted {
            problems.append("\(failure.order): \(failure.reason)")
            refusals.append(failure)
        }
    }

    private mutating func add(_ run: RemoteSiteReport.Run) {
        if run.state == .running {
            if let reason = run.reason { waiting.append("\(run.run): \(reason)") }
            return
        }
        // A stopped run resumes automatically only if a scheduled maintenance has started it.
        if run.maintenance != nil, run.stoppedBy == .window {
            waiting.append("\(run.run) will resume in the next maintenance window")
        } else if run.maintenance != nil, run.stoppedBy == .service {
            waiting.append("\(run.run) will be resumed by the agent")
        } else if run.state == .paused {
            problems.append("\(run.run) is paused (\(run.reason ?? "no reason was reported"))")
        } else if [.halted, .crashed].contains(run.state) {
            problems.append(run.reason ?? "the run stopped")
        }
        if run.nodesCordoned > 0 {
            problems.append("\(run.run) left \(run.nodesCordoned, "node") cordoned")
        }
    }

    private mutating func addCertificate(endingAt end: Instant, now: Instant) {
        let days = Int((Double(end.since(now).components.seconds) / 86_400).rounded(.down))
        certificateDaysLeft = days
        if days < 0 {
            problems.append("the agent's client certificate has expired and must be renewed")
        } else if days < Self.certificateWarningDays {
            problems.append("the agent's client certificate expires in \(days, "day"); renew it before then")
        }
    }

    private static func runs(_ reports: [RemoteSiteReport]) -> [RemoteSiteReport.Run] {
        var runs: [RemoteSiteReport.Run] = []
        for run in reports.reversed().compactMap(\.run) where !runs.contains(where: { $0.run == run.run }) {
            runs.append(run)
        }
        return Array(runs.prefix(maxShownRuns))
    }

    /// The status of all sites, sorted by name.
    ///
    /// - Parameter unsigned: the sites whose last report has no valid signature.
    /// - Parameter damaged: see ``RemoteSiteReportFolder/damaged``.
    package static func all(
        _ reports: [RemoteSiteReport],
        unsigned: Set<String> = [],
        damaged: [String: String] = [:],
        now: Instant
    ) -> [RemoteSiteStatus] {
        var entries = Dictionary(grouping: reports, by: \.site).values.compactMap { RemoteSiteStatus($0, now: now) }
        for (index, entry) in entries.enumerated() {
            if unsigned.contains(entry.site) {
                entries[index].add(doubt: "the last report is not signed with the site's key")
            }
            if let path = damaged[entry.site] { entries[index].add(doubt: damagedText(path)) }
        }
        return entries.sorted { $0.site < $1.site }
    }

    package var nextWindow: SiteWindow? { lastReport.nextWindow }

    static func damagedText(_ path: String) -> LocalizableMessage {
        "\(path) is corrupt or is not a report from this site; fetch the file again"
    }

    mutating func add(doubt: LocalizableMessage) {
        problems.insert(doubt, at: 0)
        doubts.append(doubt)
    }

    /// What the site has sent about the failed nodes of its last run, with the last lines of each log.
    package func failureLines(maxLogLines: Int = .max) -> [String] {
        (lastReport.run?.failedNodes ?? []).flatMap { node -> [String] in
            guard let failure = node.failure else { return [] }
            return ["\(site), \(node.name): \(failure)"] + (node.log ?? []).suffix(maxLogLines).map { "    \($0)" }
        }
    }

    private enum CodingKeys: String, CodingKey {
        case site, cluster, identity
        case lastReportAt = "heard"
        case isSilent, release, serial
        case availability = "service"
        case maintenance, certificateDaysLeft, runs, waiting
        case problems = "troubles"
        case notes, findings, facts, stagedOrders
    }
}

extension [RemoteSiteStatus] {
    /// The sites, sorted by urgency. Sites with problems come first, then sites that wait for something such as a
    /// signature, then the rest.
    var sortedByUrgency: [RemoteSiteStatus] {
        func rank(_ site: RemoteSiteStatus) -> Int { site.problems.isEmpty ? site.waiting.isEmpty ? 2 : 1 : 0 }
        return enumerated().sorted { (rank($0.element), $0.offset) < (rank($1.element), $1.offset) }.map(\.element)
    }
}

extension RemoteSiteReport.Run {
    /// The run's state and progress in one line, for example `finished, 4 of 4 nodes`.
    var summaryText: LocalizableMessage {
        "\(LocalizableMessage(state.rawValue)), \(nodesDone) of \(nodesTotal) nodes"
    }
}

extension RemoteSiteReport.AvailabilitySummary {
    /// The availability as a percentage. The text is "no data" if the measurements cover too little of the reported
    /// period.
    var availabilityText: String {
        guard let availability else { return "no data" }
        if let coverage, !MinimumMonitoredTimeCheck.isEnough(coverage) { return "no data" }
        return ReportNumberFormatter.availability(availability)
    }
}
