import ClusterModel
import Foundation
import Reporting
import TestSupport
import Testing

@testable import Agent
@testable import Desk
@testable import Orders

/// Tests the desk with the real files of three sites of release 1.1, whole and damaged.
struct DamagedReportTests {
    private static let fixture = Project.file("Tests/Fixtures/Released/82bf5c7f/many").path
    /// Some minutes after the last report.
    private static let now = Instant(milliseconds: 1_798_840_000_000)

    private func withCopy(_ body: (String) async throws -> Void) async throws {
        try await inFolder { folder in
            try FileManager.default.copyItem(atPath: Self.fixture, toPath: folder + "/many")
            try await body(folder + "/many")
        }
    }

    private func reports(in many: String) async throws -> RemoteSiteReportFolder {
        var keys = try SiteKeys(DeskFolder(many + "/desk"))
        return try await RemoteSiteReportFolder(ofSitesIn: many + "/reports", keys: &keys, now: Self.now)
    }

    private func edit(_ path: String, _ change: (String) -> String) throws {
        try change(String(contentsOfFile: path, encoding: .utf8)).write(toFile: path, atomically: true, encoding: .utf8)
    }

    @Test(arguments: [
        "-9223372036854775808", "9223372036854775807", "-1", "0", "1e300", "99999999999999", "-99999999999999",
    ])
    func `no number in a report crashes the desk`(value: String) throws {
        let text = try String(contentsOfFile: Self.fixture + "/reports/first/00000005.json", encoding: .utf8)
        let numbers = text.matches(of: /: (-?[0-9][0-9.e]*)/).map { $0.1.startIndex..<$0.1.endIndex }
        #expect(numbers.count > 10)
        let order = try WorkOrderFile(Self.fixture + "/up.order")
        for place in numbers {
            guard
                let report = RemoteSiteReportFolder.report(
                    in: Data(text.replacingCharacters(in: place, with: value).utf8)
                )?.report
            else { continue }
            let statuses = RemoteSiteStatus.all([report], now: Self.now)
            #expect(SitesOverview(statuses, now: Self.now).forTerminal.text(width: 120, color: false).contains("first"))
            #expect(SitesOverview(statuses, now: Self.now).page(in: .ko).html.contains("first"))
            var record = DeskRecord()
            let known = record.begin(statuses, now: Self.now)
            #expect(
                StageDecision(order, statuses: known, isDryRun: false, record: &record, now: Self.now).sites.count == 3
            )
        }
    }

    @Test func `only a damaged file that may be the last report is a doubt`() async throws {
        try await withCopy { many in
            try edit(many + "/reports/first/00000005.json") { String($0.prefix(512)) }
            try edit(many + "/reports/second/00000001.json") { _ in "" }
            try edit(many + "/reports/third/00000002.json") { $0.replacing("\"third\"", with: "\"second\"") }
            let found = try await reports(in: many)
            #expect(found.statuses(now: Self.now).map(\.doubts.count) == [1, 0, 1])
        }
    }

    @Test func `the stop of release 1.1 holds, also after its files are gone`() async throws {
        try await withCopy { many in
            let statuses = try await reports(in: many)
                .statuses(now: Self.now)
            for _ in 1...2 {
                var delivery = OrderDelivery(
                    try WorkOrderFile(many + "/up.order"),
                    to: many + "/orders",
                    desk: DeskFolder(many + "/desk"),
                    now: Self.now
                )
                let decision = try await delivery.deliverNextStage(statuses, isDryRun: false, postponements: [:])
                #expect(decision.hold == "the `pause` order is still in effect")
                try FileManager.default.removeItem(atPath: many + "/orders")
            }
        }
    }

    @Test(arguments: [("first", StagedOrderProgress.State.done), ("second", .paused)])
    func `the state of an agent of release 1.1 keeps its order`(site: String, state: StagedOrderProgress.State) throws {
        var record = try PersistedAgentState.read(from: Self.fixture + "/agent-\(site).json")
        record.updateStagedOrders([], site: site, now: Self.now, uptime: .zero)
        #expect(record.stagedOrders.map(\.progress.state) == [state])
    }

    private func writeMonth(in many: String) async throws -> String {
        let keys = try SiteKeys(DeskFolder(many + "/desk"))
        let report = try await MonthlySiteReport(of: "first", month: "2027-01", in: many + "/reports", keys: keys)
        _ = try report.write(to: many + "/month", language: .en)
        return try [".html", "-evidence.html", "-evidence.csv"].map {
            try String(contentsOfFile: many + "/month/first/2027-01" + $0, encoding: .utf8)
        }.joined()
    }

    @Test func `the month of release 1.1 is rendered again, and a site's markup and formulas stay out of it`()
        async throws
    {
        try await withCopy { many in
            let file = many + "/reports/first/2027-01.report"
            try edit(file) {
                $0.replacing("<footer>", with: "<script>1</script><footer>").replacing(
                    "practice,worker-7",
                    with: "=1+1,worker-7"
                )
            }
            let pages = try await writeMonth(in: many)
            #expect(
                pages.contains("signed by signer@example.org") && pages.contains("'=1+1,worker-7")
                    && !pages.contains("<script")
            )
            try edit(file) { $0.replacing("</main>", with: "<img src=x></main>") }
            await #expect(throws: (any Error).self) { try await writeMonth(in: many) }
        }
    }

    @Test func `a mark that joins a special character does not hide it from the escaping`() {
        #expect(
            !HTMLMarkup.escaped("\u{600}<b\u{600}>\"\u{301}").unicodeScalars.contains {
                "<>\"".unicodeScalars.contains($0)
            }
        )
    }
}
