import ClusterModel
import Execution
import Rollout
import TestSupport
import Testing

/// Tests maintenance windows in real time zones, including daylight saving changes.
struct MaintenanceWindowTests {
    /// The earliest `start` after `now` for work that takes `minutes`. Both times are in UTC.
    typealias WindowExample = (zone: String, days: Set<Int>, hours: String, minutes: Int, now: String, start: String?)

    static let everyDay = Set(0...6)
    static let rows: [WindowExample] = [
        // Seoul has no daylight saving time: Saturday 01:00 there is Friday 16:00 UTC.
        ("Asia/Seoul", [6], "01:00-05:00", 60, now: "2026-11-25T14:00", start: "2026-11-27T16:00"),
        ("Asia/Seoul", [6], "01:00-05:00", 60, now: "2026-11-27T18:00", start: "2026-11-27T18:00"),
        // Less than an hour is left, so the work starts on the next Saturday.
        ("Asia/Seoul", [6], "01:00-05:00", 60, now: "2026-11-27T19:30", start: "2026-12-04T16:00"),
        ("Asia/Seoul", [6], "01:00-05:00", 300, now: "2026-11-27T19:30", start: nil),
        // A window that crosses midnight belongs to the day on which it opens.
        ("UTC", [5], "22:00-04:00", 60, now: "2026-11-28T02:00", start: "2026-11-28T02:00"),
        ("UTC", [5], "22:00-04:00", 60, now: "2026-11-29T02:00", start: "2026-12-04T22:00"),
        // Berlin, spring: 02:00 to 03:00 never comes on 2027-03-28, so 02:30 is 03:00, which is 01:00 UTC.
        ("Europe/Berlin", [0], "02:30-05:00", 60, now: "2027-03-27T20:00", start: "2027-03-28T01:00"),
        // In that night, only 60 minutes pass between 01:30 and 03:30.
        ("Europe/Berlin", [0], "01:30-03:30", 60, now: "2027-03-27T20:00", start: "2027-03-28T00:30"),
        ("Europe/Berlin", [0], "01:30-03:30", 61, now: "2027-03-27T20:00", start: "2027-04-03T23:30"),
        // Berlin, autumn: 02:30 comes twice on 2026-10-25; the window opens at the second, 01:30 UTC.
        ("Europe/Berlin", [0], "02:30-05:00", 60, now: "2026-10-24T20:00", start: "2026-10-25T01:30"),
        // A window closes at the first 02:30, so 01:00 to 02:30 is 90 minutes, not 150.
        ("Europe/Berlin", [0], "01:00-02:30", 90, now: "2026-10-24T20:00", start: "2026-10-24T23:00"),
        ("Europe/Berlin", [0], "01:00-02:30", 91, now: "2026-10-24T20:00", start: nil),
        // New York, before and after its clocks go back on 2026-11-01.
        ("America/New_York", [6], "23:00-23:59", 30, now: "2026-10-31T12:00", start: "2026-11-01T03:00"),
        ("America/New_York", [6], "23:00-23:59", 30, now: "2026-11-02T12:00", start: "2026-11-08T04:00"),
        // Lord Howe's clocks move by half an hour; Kathmandu is 5:45 ahead; St. John's 3:30 behind.
        ("Australia/Lord_Howe", [0], "02:15-03:00", 30, now: "2026-10-03T10:00", start: "2026-10-03T15:30"),
        ("Asia/Kathmandu", everyDay, "01:00-02:00", 60, now: "2026-11-25T12:00", start: "2026-11-25T19:15"),
        ("America/St_Johns", everyDay, "01:00-02:00", 60, now: "2026-11-25T12:00", start: "2026-11-26T04:30"),
        // Adjacent whole-day windows count as one window.
        ("UTC", everyDay, "00:00-00:00", 600, now: "2026-11-25T23:00", start: "2026-11-25T23:00"),
    ]

    private func instant(_ text: String) throws -> Instant { try #require(Instant(text: text + ":00Z")) }

    @Test(arguments: rows) func `work starts only if it would end inside the window`(row: WindowExample) throws {
        let now = try instant(row.now)
        let zone = try #require(TimeZoneTable(systemZone: row.zone, from: now))
        let clock = row.hours.split { !$0.isNumber }.compactMap { Int($0) }
        let (opens, closes) = (clock[0] * 60 + clock[1], clock[2] * 60 + clock[3])
        let schedule = MaintenanceWindowSchedule([
            MaintenanceWindow(days: row.days, start: opens, end: closes, zone: zone)
        ])
        let start = schedule.earliestStart(for: .seconds(60 * row.minutes), from: now)
        #expect(try start == row.start.map(instant))
        if let start { #expect(schedule.closingTime(after: start).map { $0 > start } == true) }
    }

    @Test func `an unknown time zone is rejected`() {
        #expect(TimeZoneTable(systemZone: "Asia/Soul", from: RunSimulation.start) == nil)
    }

    @Test(arguments: ["Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Asia/Seoul", "Africa/Casablanca"])
    func `over two years, a daily window opens once a day and has a plausible length`(name: String) throws {
        let start = try instant("2026-01-01T00:00")
        let zone = try #require(TimeZoneTable(systemZone: name, from: start))
        let schedule = MaintenanceWindowSchedule([
            MaintenanceWindow(days: Self.everyDay, start: 60, end: 300, zone: zone)
        ])
        var (now, openings) = (start, 0)
        while now < start + .seconds(720 * 86_400) {
            let opens = try #require(schedule.earliestStart(for: .seconds(60), from: now))
            now = try #require(schedule.closingTime(after: opens))
            #expect(now.since(opens) >= .seconds(2.5 * 3600) && now.since(opens) <= .seconds(5 * 3600), "\(opens)")
            openings += 1
        }
        #expect(openings >= 719 && openings <= 721)
    }

    @Test func `the calendar assigns the waves of a plan to window openings`() throws {
        let schedule = MaintenanceWindowSchedule([MaintenanceWindow(days: [6], start: 60, end: 300, zone: .utc)])
        let (hour, now) = (Duration.seconds(3600), try instant("2026-12-17T08:00"))
        let waves = (1...5).map { (number: $0, time: hour, soak: $0 == 1 ? hour : Duration.zero) }
        let openings = WaveToWindowAssignment(schedule, waves: waves, from: now).openings
        #expect(openings.map(\.waves) == [[1, 2, 3], [4, 5]])
        #expect(openings.map { schedule.text($0.start) } == ["Sat 2026-12-19 01:00 UTC", "Sat 2026-12-26 01:00 UTC"])
        let long = waves + [(number: 6, time: hour * 5, soak: .zero)]
        #expect(WaveToWindowAssignment(schedule, waves: long, from: now).openings == openings)
    }

    // MARK: Runs, which begin on Friday 2027-01-15 at 08:00 UTC

    @Test(.thorough) func `a run that takes three nights starts nothing outside its windows`() throws {
        var voyage = RunSimulation(seed: 5, workers: 6, apps: 3)
        let seoul = try #require(TimeZoneTable(systemZone: "Asia/Seoul", from: RunSimulation.start))
        // Two waves fit into an opening of 90 minutes: after the second, less than 80 are left.
        voyage.setWindows(daily: 60..<150, in: seoul, maintenanceSeconds: 5100)
        voyage.stepDuration = .seconds(150)
        let begun = try voyage.finish().moments(of: \.isAdmission)
        #expect(begun.count == 6)
        for instant in begun {
            #expect(voyage.outline.windows.earliestStart(for: .seconds(5160), from: instant) == instant)
        }
        #expect(Set(begun.map { ($0 + .seconds(9 * 3600)).milliseconds / 86_400_000 }).count == 3, "\(begun)")
        #expect(voyage.holds.count { $0.contains("maintenance window") } == 3, "\(voyage.holds)")
    }

    @Test func `between windows, a run releases the Lease, and waits if another user holds it`() throws {
        var voyage = RunSimulation(seed: 5, workers: 4, apps: 3)
        voyage.setWindows(daily: 60..<150, maintenanceSeconds: 5100)
        // Another user takes the Lease ten minutes before the first window opens at 01:00, and holds it for 30 minutes.
        let opens = try instant("2027-01-16T01:00")
        voyage.change {
            $0.schedule(.colleagueAtWork(.seconds(1800)), after: opens.since(RunSimulation.start) - .seconds(600))
        }
        let first = try #require(try voyage.finish().moments(of: \.isAdmission).first)
        #expect(first >= opens + .seconds(86_400), "what is left of the window then is too short for a wave")
        #expect(voyage.holds.contains("the cluster is locked by kim"))
        #expect(voyage.holds.contains { $0.hasSuffix("opens at Sat 2027-01-16 01:00 UTC") })
    }

    @Test func `a run that is resumed after its clock was set back follows the windows by the new clock`() throws {
        var voyage = RunSimulation(seed: 5, workers: 6, apps: 3)
        voyage.setWindows(daily: 450..<720, maintenanceSeconds: 300)
        // The run begins at 08:00 by a clock that is three hours ahead.
        let known = try voyage.crash(at: 60).state.journal.count
        voyage.setClock(by: .seconds(-3 * 3600))
        let later = try voyage.finish().state.journal.dropFirst(known)
        let begun = later.filter { $0.event?.isAdmission == true }.map(\.at)
        // The clock now shows about 05:00, and the window opens 2.5 hours later. Journal timestamps continue from
        // 08:00.
        #expect(!begun.isEmpty && begun.allSatisfy { $0 > RunSimulation.start + .seconds(2 * 3600) }, "\(begun)")
        #expect(later.contains { $0.event?.whyHeld?.hasSuffix("opens at Fri 2027-01-15 07:30 UTC") == true })
    }

    @Test func `a wave that is longer than every window halts the run and says so`() throws {
        var voyage = RunSimulation(seed: 5, workers: 2, apps: 1)
        voyage.setWindows(daily: 60..<120, maintenanceSeconds: 7200)
        #expect(try voyage.runProcess()?.whyHalted?.contains("longer than any maintenance window") == true)
        #expect(voyage.cordoned == voyage.externallyCordoned)
    }

    // MARK: Nodes that are out when a window closes

    /// Returns a run with one-hour windows at 08:00 and 10:00. On the first node, the first step takes 90 minutes.
    private func overrunning(_ policy: MaintenanceWindowEndPolicy) -> RunSimulation {
        var voyage = RunSimulation(seed: 6, workers: 4, apps: 3, waveSize: 2)
        voyage.setWindows(daily: 480..<540, 600..<660, maintenanceSeconds: 1200)
        voyage.outline.onWindowClose = policy
        voyage.change { $0.faults.slow = ["n001": .seconds(5400)] }
        return voyage
    }

    private func boots(_ voyage: RunSimulation) -> [String: Instant] {
        voyage.state.journal.reduce(into: [:]) { if case .rebooting(let node, _, _) = $1.event { $0[node] = $1.at } }
    }

    @Test func `with the finish policy, nodes in maintenance are finished after the window closes`() throws {
        let boots = boots(try overrunning(.finish).finish())
        #expect(try #require(boots["n001"]) < RunSimulation.start + .seconds(6000))
    }

    @Test func `with the pause policy, nodes in maintenance stop after their step until the next window`() throws {
        let voyage = try overrunning(.pause).finish()
        let boots = boots(voyage)
        for (node, boot) in boots {
            #expect(voyage.outline.windows.closingTime(after: boot) != nil, "\(node) at \(boot)")
        }
        #expect(try #require(boots["n001"]) >= RunSimulation.start + .seconds(7200))
        #expect(voyage.holds.contains { $0.contains("the maintenance window has closed") })
    }

    @Test func `nodes that are still draining when the window closes are uncordoned until the next one`() throws {
        var voyage = overrunning(.pause)
        voyage.outline.waves.removeLast()
        voyage.outline.timeouts.drain = .seconds(86_400)
        // PDBs that allow no eviction block the drain until long after the window closes.
        for app in voyage.state.apps {
            voyage.change { $0.schedule(.tightened(app: app)) }
            voyage.change { $0.schedule(.loosened(app: app), after: .seconds(7200)) }
        }
        #expect(try voyage.runProcess() == .finished)
        let returns = voyage.events.count { if case .uncordoned = $0 { true } else { false } }
        #expect(returns > 2, "some went back without service")
        for name in voyage.waves[0] { #expect(voyage.state.hosts[name]?.done["patch"] == 1) }
    }
}
