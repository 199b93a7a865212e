import ClusterModel
import Foundation
import Reporting
import Rollout
import TestSupport
import Testing

@testable import Desk
@testable import Orders

/// Tests the vendor's overview of all sites.
struct SiteStatusTests {
    private static let now = Instant(milliseconds: 1_797_700_000_000)

    private static func report(_ site: String, _ number: Int, ago seconds: Int = 0, serial: Int = 7) -> RemoteSiteReport
    {
        let at = now + .seconds(-seconds)
        return RemoteSiteReport(
            site: site,
            number: number,
            at: at,
            release: "1.2.3",
            clusterName: "c",
            identity: "i",
            serial: serial
        )
    }

    /// Reports of four sites: one is silent, one rejected an order, one waits, and one misses its availability
    /// objective.
    private static var reports: [RemoteSiteReport] {
        var refused = report("refusing", 1, ago: 300)
        refused.failures = [.init(order: "8.order", reason: "has expired")]
        var waiting = report("waiting", 4)
        waiting.unsigned = [.init(order: "9.order", reason: "1 of 2 people have signed it")]
        waiting.run = .init(run: "run-2", state: .running, reason: "waits for a person", nodesDone: 1, nodesTotal: 4)
        var before = report("waiting", 3, ago: 300)
        before.run = .init(run: "run-1", state: .finished, reason: nil, nodesDone: 4, nodesTotal: 4)
        var below = report("below", 1)
        below.availability = .init(
            at: now,
            availability: 0.9991,
            objectives: [
                .init(target: 0.999, availability: 0.9999, isMet: true),
                .init(target: 0.9995, availability: 0.999, isMet: false),
            ]
        )
        return [report("silent", 1, ago: 9000), refused, report("refusing", 2), before, waiting, below]
    }

    private static let entries = RemoteSiteStatus.all(reports, now: now)

    @Test func `a rejected order is shown until a later order is accepted`() throws {
        func troubles(_ reports: [RemoteSiteReport]) -> [String]? {
            RemoteSiteStatus(reports, now: Self.now)?.problems.map(\.description)
        }
        let refusing = Self.reports.filter { $0.site == "refusing" }
        #expect(troubles(refusing) == ["8.order: has expired"])
        #expect(troubles(refusing + [Self.report("refusing", 3, serial: 9)]) == [])
    }

    @Test func `the newest report is found even if the agent's counter was reset or its clock was ahead`() throws {
        let reports = [
            Self.report("again", 90, ago: 600, serial: 3), Self.report("again", 91, ago: -9000, serial: 4),
            Self.report("again", 1, ago: 60, serial: 5),
        ]
        #expect(RemoteSiteStatus(reports, now: Self.now)?.serial == 5)
    }

    @Test func `a site whose last report comes from the future needs a person`() throws {
        let reports = [Self.report("fast", 1, ago: 60, serial: 3), Self.report("fast", 2, ago: -600, serial: 4)]
        let status = try #require(RemoteSiteStatus(reports, now: Self.now))
        #expect(
            status.serial == 4
                && status.problems == ["the site's clock is ahead by at least 10 min; synchronize it with NTP"]
        )
    }

    @Test(arguments: [(RunState.aborted, 0), (.aborted, 2), (.running, 2)])
    func `nodes that an aborted run left cordoned are a problem`(state: RunState, cordoned: Int) {
        var report = Self.report("left", 1)
        report.run = .init(run: "run-1", state: state, reason: nil, nodesDone: 1, nodesTotal: 4)
        report.run?.nodesCordoned = cordoned
        let isTrouble = state == .aborted && cordoned > 0
        #expect(
            RemoteSiteStatus([report], now: Self.now)?.problems
                == (isTrouble ? ["run-1 left 2 nodes cordoned"] : [])
        )
    }

    /// A note is not a problem that a person can fix. For example, ECS has no snapshots.
    @Test func `a note is shown but does not change the state of a good site`() throws {
        var report = Self.report("ecs", 1, ago: 300)
        report.notes = ["no snapshot"]
        let entry = try #require(RemoteSiteStatus([report, Self.report("ecs", 2)], now: Self.now))
        #expect(entry.notes == ["no snapshot"] && entry.problems.isEmpty && entry.waiting.isEmpty)
        let text = SitesOverview([entry], now: Self.now).forTerminal.text(width: 200, color: false)
        #expect(text.contains("ecs: no snapshot") && text.contains("good") && !text.contains("attention"), "\(text)")
        #expect(SitesOverview([entry], now: Self.now).page(in: .en).html.contains("no snapshot"))
    }

    @Test func `a site lists its waiting orders and runs, and its last runs with the newest first`() throws {
        let entry = try #require(Self.entries.first { $0.site == "waiting" })
        #expect(entry.waiting == ["9.order: 1 of 2 people have signed it", "run-2: waits for a person"])
        #expect(entry.runs.map(\.run) == ["run-2", "run-1"])
        #expect(entry.problems.isEmpty)
    }

    @Test func `sites that need a person come first, in the table and on the page, in English and Korean`() throws {
        let order = ["below", "refusing", "silent", "waiting"]
        for text in [SitesOverview(Self.entries, now: Self.now).forTerminal.text(width: 200, color: false)]
            + ReportLanguage.allCases.map({
                SitesOverview(Self.entries, now: Self.now).page(in: $0).html
            })
        {
            let places = try order.map { try #require(text.firstRange(of: $0)).lowerBound }
            #expect(places == places.sorted(), "\(text)")
        }
        let page = SitesOverview(Self.entries, now: Self.now).page(in: .en).html
        #expect(page.contains(/Need attention<\/span><span class="value"><span class="badge bad"><span[^>]*>3</))
        let korean = SitesOverview(Self.entries, now: Self.now).page(in: .ko).html
        #expect(
            UntranslatedWordFinder.english(
                in: korean,
                names: ["order", "has", "expired", "run", "waits", "for", "person"]
            ).isEmpty
        )
    }

    @Test func `a site says how long it may be silent`() {
        var report = Self.report("by-stick", 1, ago: 6 * 86_400)
        #expect(RemoteSiteStatus([report], now: Self.now)?.isSilent == true)
        report.silentAfterSeconds = 7 * 86_400
        #expect(RemoteSiteStatus([report], now: Self.now)?.problems == [])
    }

    @Test func `an objective without data needs a person`() {
        var report = Self.report("new", 1)
        report.availability = .init(
            at: Self.now,
            availability: nil,
            objectives: [.init(target: 0.99, availability: nil, isMet: nil)]
        )
        #expect(RemoteSiteStatus([report], now: Self.now)?.stateWord == "attention")
        report.facts = SiteFacts(month: "2026-12")
        report.facts?.objectives = [.init(target: 0.99)]
        report.facts?.isMeasuring = true
        #expect(RemoteSiteStatus([report], now: Self.now)?.stateWord == "attention")
        report.facts?.objectives[0].hasData = true
        #expect(RemoteSiteStatus([report], now: Self.now)?.stateWord == "waiting")
    }

    /// The facts that every output format must contain.
    private static let facts = ["1.2.3", "has expired", "1 of 2 people", "waits for a person", "finished", "silent"]

    @Test func `the table, the page and the JSON have the same facts`() throws {
        let text = SitesOverview(Self.entries, now: Self.now).forTerminal.text(width: 400, color: false)
        let page = SitesOverview(Self.entries, now: Self.now).page(in: .en).html
        let json = String(decoding: try JSONEncoder().encode(Self.entries), as: UTF8.self)
        for fact in Self.facts where fact != "finished" { #expect(text.contains(fact), "\(fact)\n\(text)") }
        for fact in Self.facts { #expect(page.contains(fact) && json.contains(fact), "\(fact)\n\(page)") }
        #expect(text.contains("99.910 %") && text.contains("1 of 2 met"), "\(text)")
        #expect(page.contains("99.910 %") && page.contains("99.900 %, target 99.95 %"), "\(page)")
    }

    @Test func `the page is self-contained and escapes markup from reports`() throws {
        var odd = Self.report("<script>alert(1)</script>", 1)
        odd.failures = [.init(order: "\"><img src=x>", reason: "&")]
        let page = SitesOverview(RemoteSiteStatus.all([odd], now: Self.now), now: Self.now).page(in: .en).html
        #expect(!page.contains("<script") && !page.contains("<img") && !page.contains("://"))
    }
}

extension RemoteSiteStatus {
    /// The site's state, as the table of `evenkeel sites` shows it.
    var stateWord: String? {
        let table = SitesOverview([self], now: lastReportAt).forTerminal.text(width: 400, color: false)
        return table.firstMatch(of: /\s\s(good|waiting|attention)\s\s/).map { String($0.1) }
    }
}
