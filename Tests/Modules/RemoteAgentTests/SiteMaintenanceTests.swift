import ClusterModel
import Execution
import Foundation
import Reporting
import Rollout
import TestSupport
import Testing

@testable import Desk
@testable import Orders

/// Tests what a vendor sees of a site with scheduled maintenance.
struct SiteMaintenanceTests {
    private static let now = Instant(milliseconds: 1_797_700_000_000)
    private static let lastWeek = now + .seconds(-7 * 86_400)

    /// The report of a site with the maintenance entry `x1`. Each element of `windows` is the result of a window and
    /// its number of finished nodes.
    private static func report(
        _ windows: [(MaintenanceWindowOutcome.CompletionStatus, Int)] = [(.done, 4)],
        change: (inout UnattendedMaintenanceState) -> Void = { _ in }
    ) -> RemoteSiteReport {
        var record = UnattendedMaintenanceState()
        (record.accountedUntil, record.lastSuccess) = (["x1": now], ["x1": lastWeek])
        record.outcomes = windows.map {
            MaintenanceWindowOutcome(maintenance: "x1", closing: now, at: now, result: $0, text: "w-7", nodesDone: $1)
        }
        change(&record)
        var report = RemoteSiteReport(
            site: "s1",
            number: 1,
            at: now,
            release: "1",
            clusterName: "c",
            identity: "i",
            serial: 3
        )
        (report.standingOrderSerial, report.maintenance) = (3, AgentScheduledMaintenanceStatus(record))
        return report
    }

    private static func stopped(
        by cause: RunStopCause?,
        _ report: RemoteSiteReport,
        of entry: String? = "x1"
    ) -> RemoteSiteReport {
        var report = report
        report.run = .init(run: "r1", state: .paused, reason: nil, nodesDone: 1, nodesTotal: 4)
        report.run?.stoppedBy = cause
        report.run?.maintenance = entry
        return report
    }

    private static func changed(_ change: (inout RemoteSiteReport) -> Void) -> RemoteSiteReport {
        var report = report()
        change(&report)
        return report
    }

    private static func open(isPaused: Bool) -> RemoteSiteReport {
        var window = UnattendedMaintenanceState.CurrentWindowProgress(closing: now)
        (window.problem, window.isPaused) = ("w-7", isPaused)
        return report { $0.open = ["x1": window] }
    }

    private static let notice = PendingHookNotification(event: "blocked", at: now, text: "w-7")

    private static let cases: [(report: RemoteSiteReport, state: String, line: String)] = [
        (report(), "good", "scheduled maintenance x1 (last result: done; last success: \(lastWeek))"),
        (report([(.failed, 0), (.nothingNeeded, 0)]), "good", "last result: nothing needed"),
        (report([(.skipped, 0)]), "good", "last result: skipped"),
        (report([(.failed, 0)]) { $0.lastSuccess = [:] }, "attention", "failed; last success: never); reason: w-7"),
        (report([(.partlyDone, 3)]), "attention", "last result: partly done"),
        (stopped(by: .window, report([(.partlyDone, 0)])), "waiting", "r1 will resume in the next maintenance window"),
        (stopped(by: .window, report([(.partlyDone, 0), (.partlyDone, 0)])), "attention", "reason: w-7"),
        (stopped(by: .window, report(), of: nil), "attention", "r1 is paused (no reason was reported)"),
        (stopped(by: .service, report()), "waiting", "r1 will be resumed by the agent"),
        (stopped(by: .person, report()), "attention", "r1 is paused (no reason was reported)"),
        (stopped(by: nil, report(), of: nil), "attention", "r1 is paused (no reason was reported)"),
        (open(isPaused: false), "attention", "x1 cannot proceed, although its maintenance window is open. Reason: w-7"),
        (open(isPaused: true), "waiting", "x1 cannot proceed, although its maintenance window is open. Reason: w-7"),
        (
            report { $0.notices = [notice, notice] }, "attention",
            "the agent has undelivered hook notifications (2 pending)"
        ),
        (changed { $0.maintenance?.failure = "w-7" }, "attention", "scheduled maintenance cannot start: w-7"),
        (changed { $0.clusterError = "w-7" }, "attention", "the agent cannot reach the cluster: w-7"),
        (changed { $0.certificateExpiry = now + .seconds(29 * 86_400) }, "attention", "certificate expires in 29 days"),
        (
            changed { $0.certificateExpiry = now + .seconds(-60) }, "attention",
            "client certificate has expired and must be renewed"
        ),
        (
            changed { $0.certificateExpiry = now + .seconds(30 * 86_400) }, "good",
            "standing order 3 is in effect"
        ),
        (changed { $0.standingOrderExpiry = lastWeek }, "good", "standing order 3 expired at \(lastWeek)"),
        (
            changed { $0.standingOrderExpiry = now + .seconds(1) }, "good",
            "standing order 3 is in effect until \(now + .seconds(1))"
        ),
        (
            changed { $0.revocation = .init(standingOrderSerial: 1, revokeOrderSerial: 2) }, "good",
            "standing order 1 was revoked by order 2"
        ),
    ]

    @Test(arguments: cases)
    func `a site is good only if neither its windows nor its run need a person`(
        report: RemoteSiteReport,
        state: String,
        line: String
    ) throws {
        let entries = RemoteSiteStatus.all([try SignedDocument(report).read(RemoteSiteReport.self)], now: Self.now)
        let json = String(decoding: try JSONEncoder().encode(entries), as: UTF8.self)
        let table = SitesOverview(entries, now: Self.now).forTerminal.text(width: 200, color: false)
        #expect(entries.map(\.stateWord) == [state])
        for text in [table, SitesOverview(entries, now: Self.now).page(in: .en).html, json] {
            #expect(text.contains(line), "\(text)")
        }
        let korean = SitesOverview(entries, now: Self.now).page(in: .ko).html
        #expect(UntranslatedWordFinder.english(in: korean, names: []).isEmpty)
    }

    @Test func `a report without problems contains no node name`() throws {
        let report = Self.report([(.skipped, 0)]) { record in
            record.notices = [Self.notice]
            record.maintainedNodes = ["x1": ["w-7"]]
        }
        #expect(!String(decoding: try SignedDocument(report).fileContents, as: UTF8.self).contains("w-7"))
    }

    @Test func `the failure of a revoked maintenance entry is not a problem`() {
        let report = Self.report([(.failed, 0)]) { $0.accountedUntil = [:] }
        #expect(RemoteSiteStatus([report], now: Self.now)?.problems == [])
    }

    @Test func `the days until the certificate ends count from now`() {
        let report = Self.changed { $0.certificateExpiry = Self.now + .seconds(100 * 86_400) }
        #expect(RemoteSiteStatus([report], now: Self.now + .seconds(60))?.certificateDaysLeft == 99)
    }
}
