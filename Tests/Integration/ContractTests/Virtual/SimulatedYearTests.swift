import ClusterModel
import TestSupport
import Testing

/// Unattended maintenance through a year of mishaps, and the proof that the judge of that year can fail.
struct SimulatedYearTests {
    /// The incidents of the last week have ended by then.
    private static let year = Duration.days(400)

    @Test(arguments: 1...UInt64(Thoroughness.cases(20, of: 1000)))
    func `the judge finds nothing in a year of mishaps`(seed: UInt64) {
        let site = MaintenanceSimulation.play(SimulatedSite(seed: seed), for: Self.year)
        if let violation = site.judge.violations.first {
            var again = SimulatedSite(seed: seed)
            again.diary = []
            let time = violation.at.since(SimulatedWindow.start) + .seconds(1)
            let before = MaintenanceSimulation.play(again, for: time).diary?.suffix(80) ?? []
            Issue.record("\(violation), after:\n\(before.joined(separator: "\n"))")
        }
        #expect(site.outcomes.count >= 30 && site.patched.count >= 10, "a service that does nothing breaks no rule")
    }

    @Test func `a seed always gives the same year`() {
        let years = (1...2).map { _ in MaintenanceSimulation.play(SimulatedSite(seed: 2), for: .days(120)) }
        #expect(years[0].notices == years[1].notices && !years[0].notices.isEmpty)
    }

    @Test func `random years show that the former loop breaks every rule`() {
        var unbroken = Set(MaintenanceJudge.Rule.allCases)
        for seed: UInt64 in 1...40 where !unbroken.isEmpty {
            let site = MaintenanceSimulation.play(
                SimulatedSite(seed: seed),
                for: Self.year,
                serve: FormerMaintenance.serve
            )
            unbroken.subtract(site.judge.violations.map(\.rule))
        }
        #expect(unbroken.isEmpty)
    }

    @Test func `the judge has nothing against the former loop where nothing goes wrong`() {
        let site = MaintenanceSimulation.play(SiteScene().site, for: .days(21), serve: FormerMaintenance.serve)
        #expect(site.judge.violations.isEmpty && site.patched == SimulatedSite.nodes)
    }

    struct Fault: CustomTestStringConvertible {
        var testDescription: String
        var rule: MaintenanceJudge.Rule
        var scene: SiteScene

        init(
            _ name: String,
            _ rule: MaintenanceJudge.Rule,
            _ script: [(Duration, SiteIncident)],
            _ change: (inout SiteScene) -> Void = { _ in }
        ) {
            (testDescription, self.rule, scene) = (name, rule, SiteScene(script, change))
        }
    }

    private static func underOrder(_ scene: inout SiteScene) {
        scene.makeLong()
        scene.traits.hasOrder = true
    }

    private static let faults: [Fault] = [
        Fault("a resumed run has no windows", .window, [(.minutes(10), .restart(.graceful))]) { $0.makeLong() },
        Fault("a paused entry", .window, [(.days(3), .edit { $0.isPaused = true })]) { $0.makeLong() },
        Fault("a day in skip", .window, [(.days(3), .edit { $0.skippedDays = ["2027-01-16"] })]) { $0.makeLong() },
        Fault("a removed entry", .window, [(.days(3), .remove())]) { $0.makeLong() },
        Fault("a revoked order", .window, [(.days(3), .revoke)], underOrder),
        Fault("a revocation amid a run", .window, [(.minutes(1), .revoke)]) { $0.traits.hasOrder = true },
        Fault("a removed signer", .window, [(.days(3), .begin(.signerRemoved))], underOrder),
        Fault("the clock is read once", .window, [(.days(-2), .setClock(by: .hours(9)))]),
        Fault(
            "a new pod resumes a halted run",
            .stop,
            [
                (.minutes(1), .begin(.alarm)), (.minutes(10), .end(.alarm)),
                (.minutes(15), .restart(.graceful, asNewPod: true)),
            ]
        ) { $0.traits.isPod = true },
        Fault("a pause after a crash", .stop, [(.minutes(1), .restart(.killed)), (.minutes(5), .pause)]),
        Fault("a pause before a restart", .stop, [(.minutes(1), .pause), (.seconds(70), .restart(.graceful))]),
        Fault("a pod goes round and round", .progress, [(.zero, .begin(.stuckPackage))]) { $0.traits.isPod = true },
        Fault("a refused key", .outcome, [(.days(-1), .begin(.keyRefused))]),
        Fault("a killed run", .notice, [(.minutes(1), .killRun)]),
        Fault(
            "a machine that is back after the closing",
            .notice,
            [(.minutes(1), .restart(.killed, after: .hours(3)))]
        ),
        Fault("an entry loses its window to another", .outcome, []) {
            $0.entries.insert(SiteEntry(name: "reboots", window: .late), at: 0)
        },
        Fault(
            "the one notice is lost",
            .notice,
            [(.zero, .begin(.badPatch)), (.zero, .begin(.hooksDown)), (.hours(1), .end(.hooksDown))]
        ),
        Fault(
            "one mirror ends all patching",
            .progress,
            [(.seconds(12), .begin(.mirrorAway)), (.minutes(1), .end(.mirrorAway))]
        ),
    ]

    @Test(arguments: faults)
    func `the judge finds a fault of the former loop, and not in the present one`(fault: Fault) {
        let former = MaintenanceSimulation.play(fault.scene.site, for: .days(21), serve: FormerMaintenance.serve)
        #expect(former.judge.violations.contains { $0.rule == fault.rule }, "\(former.judge.violations)")
        _ = fault.scene.play(weeks: 3)
    }
}
