import Config
import Testing

struct MaintenanceWindowSettingsTests {
    @Test(arguments: [
        ("Sat 01:00-05:00 Asia/Seoul", [6] as [Int], 60, 300, "Asia/Seoul"),
        ("Mon-Fri 22:00-04:00", [1, 2, 3, 4, 5], 1320, 240, "UTC"),
        ("Sat,Sun 00:00-24:00 UTC", [0, 6], 0, 1440, "UTC"),
        ("fri-mon 01:30-02:00 Europe/Berlin", [5, 6, 0, 1], 90, 120, "Europe/Berlin"),
        ("Tues \u{2013} Thursday 22:00 - 4:00 America/Port-au-Prince", [2, 3, 4], 1320, 240, "America/Port-au-Prince"),
        ("daily 03:00-04:00", [0, 1, 2, 3, 4, 5, 6], 180, 240, "UTC"),
    ])
    func `a window is read`(text: String, days: [Int], start: Int, end: Int, zone: String) throws {
        let window = try #require(MaintenanceWindowSettings(text))
        #expect(window.days == Set(days) && window.start == start && window.end == end && window.zone == zone)
    }

    @Test(arguments: [
        "", "Sat", "Sat 9:00-5:00", "S 01:00-05:00", "Sat 01:00", "Sat 25:00-26:00", "Sat 01:60-02:00",
        "Someday 01:00-02:00",
        "Sat- 01:00-02:00", "Sat 01:00-02:00 UTC extra", "Sat 24:00-02:00", "Mon-Tue-Wed 01:00-02:00",
    ])
    func `invalid windows are rejected`(text: String) { #expect(MaintenanceWindowSettings(text) == nil) }

    @Test(arguments: [
        ("2nd Sat", "2nd sat"), ("the second Saturday of the month", "2nd sat"), ("Last Sun", "last sun"),
        ("1st and 3rd Tue", "1st,3rd tue"), ("third, first Wed", "1st,3rd wed"), ("every Saturday", "sat"),
        ("every second Saturday of each month", "2nd sat"), ("last Friday of every month", "last fri"),
        ("2027-06-12, 2027-03-13", "2027-03-13,2027-06-12"),
    ])
    func `monthly windows and dates are read as people type them`(days: String, meaning: String) throws {
        let window = try MaintenanceWindowSettings(parsing: "\(days) 01:00-05:00")
        #expect(window.text == "\(meaning) 01:00-05:00 UTC" && MaintenanceWindowSettings(window.text) == window)
    }

    @Test(arguments: [
        ("every second Saturday", "every few weeks"), ("every other Sat", "every few weeks"),
        ("2nd Sat,Sun", "add a separate window for each day"),
        ("Sat of the month", "which week"), ("2027-02-30", "is not a date"), ("13.03.2027", "is not a date"),
        ("6th Sat", "`2nd Sat`"),
        ("15th", "`2nd Sat`"),
    ])
    func `days that could mean several things are refused with the cause`(days: String, cause: String) {
        let problem = #expect(throws: MaintenanceWindowSettings.Problem.self) {
            try MaintenanceWindowSettings(parsing: "\(days) 01:00-05:00")
        }
        #expect(problem?.fix.contains(cause) == true)
    }

    @Test(arguments: [
        "from: 2027-12-15, to: 2027-01-05, reason: a", "from: 15.12., to: 2028-01-05, reason: a",
        "from: 2027-12-15, to: 2028-01-05",
    ])
    func `a freeze needs two dates in the right order, and a reason`(keys: String) {
        #expect(throws: (any Error).self) { try load("freezes: [{\(keys)}]") }
    }

    @Test(arguments: [
        ("BST", false), ("IST", false), ("CST", false), ("KST", false), ("UTC", true), ("GMT", true),
        ("Europe/London", true), ("Japan", true), ("utc", true), ("asia/seoul", true), ("kst", false),
    ])
    func `an ambiguous time zone name is rejected`(name: String, isClear: Bool) {
        #expect((TimeZoneParser.zone(name) != nil) == isClear)
    }

    @Test func `a maintenance entry needs only a playbook, is named after it, and its windows round-trip`()
        throws
    {
        let entry = try #require(try load("maintenance: [{playbook: patches.v2.yaml}]").maintenance.first)
        #expect(entry.name == "patches" && entry.onObstacle == .skip && !entry.isPaused && entry.windows.isEmpty)
        let text = "maintenance: [{playbook: p.yaml, windows: [Fri-Sun 22:05-04:00 Asia/Seoul]}]"
        let window = try #require(try load(text).maintenance.first?.windows.first)
        #expect(window.text == "sun,fri,sat 22:05-04:00 Asia/Seoul" && MaintenanceWindowSettings(window.text) == window)
    }
}
