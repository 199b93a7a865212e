import ClusterModel
import Config
import Execution
import Rollout
import Simulation
import TestSupport
import Testing

/// Tests monthly windows, dates and freezes, from the text of the settings on.
struct MaintenanceCalendarTests {
    private func instant(_ text: some StringProtocol) throws -> Instant { try #require(Instant(text: text + ":00Z")) }

    private func calendar(
        _ settings: String,
        from start: Instant = RunSimulation.start
    ) throws -> MaintenanceWindowSchedule {
        try MaintenanceWindowSchedule(Settings.load(file: "evenkeel.yaml", text: settings), from: start)
    }

    @Test(
        arguments: try Project.text(of: "Tests/Fixtures/Calendar/openings.txt").split(separator: "\n").filter {
            !$0.hasPrefix("#")
        }
    )
    func `for two years, a monthly window opens and closes as python-dateutil says`(line: Substring) throws {
        let parts = line.split(separator: "|")
        var now = try instant("2026-12-31T00:00")
        let schedule = try calendar("windows: [\"\(parts[0])\"]", from: now)
        for span in parts[1].split(separator: " ").map({ $0.split(separator: "/") }) {
            now = try #require(schedule.nextOpening(after: now))
            #expect(try now == instant(span[0]) && schedule.closingTime(after: now) == instant(span[1]), "\(span)")
        }
    }

    /// The search begins on Friday 2027-01-15 at 08:00 UTC, for work of one hour.
    @Test(
        arguments: [
            ("windows: [2027-09-04 01:00-05:00 Asia/Seoul]", "2027-09-03T16:00"),
            ("windows: [2026-09-04 01:00-05:00]", nil),
            ("freezes: [{from: 2027-01-10, to: 2027-01-20, reason: a}]", "2027-01-21T00:00"),
            ("freezes: [{from: 2027-01-15 08:30, to: 2027-01-15 09:00, reason: a}]", "2027-01-15T09:00"),
            ("freezes: [{from: 2027-01-16, to: 2027-01-16, reason: a}]", "2027-01-15T08:00"),
            // The freeze has the zone of the window, so it ends amid the window that opens on its last day.
            (
                "windows: [Sat 22:00-04:00 Asia/Seoul]\nfreezes: [{from: 2027-01-01, to: 2027-06-05, reason: a}]",
                "2027-06-05T15:00"
            ),
            (
                "windows: [2nd Sat 01:00-05:00]\nfreezes: [{from: 2027-02-01, to: 2027-02-28, reason: a}, {from: 2027-02-20, to: 2027-03-13, reason: b}]",
                "2027-04-10T01:00"
            ),
        ] as [(String, String?)]
    )
    func `a freeze wins over every window, and a date is a window`(settings: String, start: String?) throws {
        #expect(
            try calendar(settings).earliestStart(for: .seconds(3600), from: RunSimulation.start)
                == start.map { try instant($0) }
        )
    }

    @Test func `a run does one wave in a monthly window and one on each date, but none in the freeze`() throws {
        var voyage = RunSimulation(seed: 5, workers: 3, apps: 1)
        voyage.setWindows(daily: 0..<1, maintenanceSeconds: 5100)
        voyage.outline.windows = try calendar(
            """
            windows: [3rd Sat 03:00-04:27 Europe/Berlin, "2027-01-17,2027-01-18,2027-01-19 03:00-04:27"]
            freezes: [{from: 2027-01-18, to: 2027-01-18, timeZone: UTC, reason: sale}]
            """
        )
        voyage.stepDuration = .seconds(150)
        let begun = try voyage.finish().moments(of: \.isAdmission).map { String("\($0)".prefix(13)) }
        #expect(begun == ["2027-01-16T02", "2027-01-17T03", "2027-01-19T03"])
        #expect(voyage.holds.contains { $0.hasSuffix("after a maintenance freeze (sale)") })
    }

    /// A person or an agent continues the run shortly before each night opens, shortly before it closes, and after it.
    @Test(arguments: [false, true])
    func `in a year, a run starts nodes in each monthly night that is not frozen, and never outside`(
        isUnattended: Bool
    ) throws {
        var voyage = RunSimulation(seed: 5, workers: 12, apps: 1)
        voyage.setWindows(daily: 0..<1, maintenanceSeconds: 1800)
        (voyage.outline.windows, voyage.outline.isUnattended) = (try calendar(CustomerYear.settings), isUnattended)
        voyage.stepDuration = .seconds(150)
        let nights = try CustomerYear.nights { Instant(text: $0) }
        for (time, _) in nights {
            let (opens, closes) = (time.lowerBound, time.upperBound)
            let starts = [
                opens + .seconds(-3700), opens + .seconds(isUnattended ? 0 : -60), closes + .seconds(-600), closes,
            ]
            for start in starts {
                voyage.wait(start.since(voyage.stage.now))
                _ = try voyage.runProcess(stoppedAt: start + .seconds(150))
            }
        }
        let cordons = voyage.moments { if case .cordoned = $0 { true } else { false } }
        let counts = nights.map { night in cordons.count(where: night.time.contains) }
        #expect(counts == nights.map { $0.isFrozen ? 0 : 1 } && cordons.count == 10)
    }

    @Test func `a run whose only window has passed halts and says so`() throws {
        var voyage = RunSimulation(seed: 5, workers: 2, apps: 1)
        voyage.outline.windows = try calendar("windows: [2026-09-04 01:00-05:00]")
        #expect(
            try voyage.runProcess()?.whyHalted?.contains("no maintenance window opens in the next two years") == true
        )
    }

    @Test func `a takeover keeps the freezes of the first computer`() throws {
        var earlier = RunStartSettings(windows: ["daily 01:00-05:00"])
        earlier.freezes = try calendar("freezes: [{from: 2027-01-10, to: 2027-01-20, reason: a}]").freezes
        var rules = RunExecutionSettings(PolicySettings(), gates: [], windows: MaintenanceWindowSchedule())
        rules.startSettings.followsSettings = true
        let windows = try rules.continuing(earlier, takesOver: true, at: RunSimulation.start).windows
        #expect(try windows.nextOpening(after: RunSimulation.start) == instant("2027-01-21T01:00"))
    }
}
