import ClusterModel
import Execution
import TestSupport
import Testing

/// Simulates a year of unattended maintenance with random incidents. Also proves that the rule checker detects the bugs
/// of the legacy loop.
struct SimulatedYearTests {
    /// Longer than a year, so that the incidents of the last week have ended.
    private static let year = Duration.days(400)

    @Test(arguments: 1...UInt64(TestThoroughness.cases(5, of: 1000)))
    func `no rule is violated in a year of random incidents`(seed: UInt64) {
        let site = MaintenanceSimulation.play(SimulatedMaintenanceEnvironment(seed: seed), for: Self.year)
        if let violation = site.checker.violations.first {
            var again = SimulatedMaintenanceEnvironment(seed: seed)
            again.debugLog = []
            let time = violation.at.since(SimulatedMaintenanceWindow.start) + .seconds(1)
            let before = MaintenanceSimulation.play(again, for: time).debugLog?.suffix(80) ?? []
            Issue.record("\(violation), after:\n\(before.joined(separator: "\n"))")
        }
        #expect(site.outcomes.count >= 30 && site.patched.count >= 10, "a service that does nothing breaks no rule")
    }

    @Test(arguments: [false, true])
    func `with a monthly window and a freeze, each other month is patched once, also under an order`(hasOrder: Bool) {
        let scene = MaintenanceScenario((1..<52).map { (.days(7 * $0 + 3), .patch()) }) {
            ($0.entries[0].window, $0.traits.hasOrder) = (.monthly, hasOrder)
        }
        #expect(scene.play(weeks: 52).results == Array(repeating: .done, count: 10))
    }

    @Test func `a seed always gives the same year`() {
        let years = (1...2).map { _ in
            MaintenanceSimulation.play(SimulatedMaintenanceEnvironment(seed: 2), for: .days(120))
        }
        #expect(years[0].notices == years[1].notices && !years[0].notices.isEmpty)
    }

    @Test(.thorough) func `the legacy loop violates every rule in some random year`() {
        var unbroken = Set(MaintenanceRuleChecker.MaintenanceRule.allCases)
        for seed: UInt64 in 1...40 where !unbroken.isEmpty {
            let site = MaintenanceSimulation.play(
                SimulatedMaintenanceEnvironment(seed: seed),
                for: Self.year,
                serve: LegacyMaintenanceLoop.serve
            )
            unbroken.subtract(site.checker.violations.map(\.rule))
        }
        #expect(unbroken.isEmpty)
    }

    @Test func `the legacy loop violates no rule without incidents`() {
        let site = MaintenanceSimulation.play(
            MaintenanceScenario().site,
            for: .days(21),
            serve: LegacyMaintenanceLoop.serve
        )
        #expect(site.checker.violations.isEmpty && site.patched == SimulatedMaintenanceEnvironment.nodes)
    }

    struct LegacyBugCase: CustomTestStringConvertible {
        var testDescription: String
        var rule: MaintenanceRuleChecker.MaintenanceRule
        var scene: MaintenanceScenario

        init(
            _ name: String,
            _ rule: MaintenanceRuleChecker.MaintenanceRule,
            _ script: [(Duration, SimulatedIncident)],
            _ change: (inout MaintenanceScenario) -> Void = { _ in }
        ) {
            (testDescription, self.rule, scene) = (name, rule, MaintenanceScenario(script, change))
        }
    }

    private static func underOrder(_ scene: inout MaintenanceScenario) {
        scene.makeLong()
        scene.traits.hasOrder = true
    }

    private static let faults: [LegacyBugCase] = [
        LegacyBugCase("a resumed run has no windows", .window, [(.minutes(10), .restart(.graceful))]) { $0.makeLong() },
        LegacyBugCase("a paused entry", .window, [(.days(3), .edit { $0.isPaused = true })]) { $0.makeLong() },
        LegacyBugCase("a day in skip", .window, [(.days(3), .edit { $0.skippedDays = ["2027-01-16"] })]) {
            $0.makeLong()
        },
        LegacyBugCase("a removed entry", .window, [(.days(3), .remove())]) { $0.makeLong() },
        LegacyBugCase("a revoked order", .window, [(.days(3), .revoke)], underOrder),
        LegacyBugCase("a revocation amid a run", .window, [(.minutes(1), .revoke)]) { $0.traits.hasOrder = true },
        LegacyBugCase("a removed signer", .window, [(.days(3), .begin(.signerRemoved))], underOrder),
        LegacyBugCase("the clock is read once", .window, [(.days(-2), .setClock(by: .hours(9)))]),
        LegacyBugCase(
            "a new pod resumes a halted run",
            .stop,
            [
                (.minutes(1), .begin(.alarm)), (.minutes(10), .end(.alarm)),
                (.minutes(15), .restart(.graceful, asNewPod: true)),
            ]
        ) { $0.traits.isPod = true },
        LegacyBugCase("a pause after a crash", .stop, [(.minutes(1), .restart(.killed)), (.minutes(5), .pause)]),
        LegacyBugCase("a pause before a restart", .stop, [(.minutes(1), .pause), (.seconds(70), .restart(.graceful))]),
        LegacyBugCase("a pod goes round and round", .progress, [(.zero, .begin(.stuckPackage))]) {
            $0.traits.isPod = true
        },
        LegacyBugCase("a refused key", .outcome, [(.days(-1), .begin(.keyRefused))]),
        LegacyBugCase("a killed run", .notice, [(.minutes(1), .killRun)]),
        LegacyBugCase(
            "a machine that is back after the closing",
            .notice,
            [(.minutes(1), .restart(.killed, after: .hours(3)))]
        ),
        LegacyBugCase("an entry loses its window to another", .outcome, []) {
            $0.entries.insert(SimulatedMaintenanceEntry(name: "reboots", window: .late), at: 0)
        },
        LegacyBugCase(
            "the one notice is lost",
            .notice,
            [(.zero, .begin(.badPatch)), (.zero, .begin(.hooksDown)), (.hours(1), .end(.hooksDown))]
        ),
        LegacyBugCase(
            "one mirror ends all patching",
            .progress,
            [(.seconds(12), .begin(.mirrorAway)), (.minutes(1), .end(.mirrorAway))]
        ),
    ]

    @Test(arguments: TestThoroughness.cases(3, among: faults))
    func `the checker finds each bug in the legacy loop, and none in the current loop`(fault: LegacyBugCase) {
        let former = MaintenanceSimulation.play(fault.scene.site, for: .days(21), serve: LegacyMaintenanceLoop.serve)
        #expect(former.checker.violations.contains { $0.rule == fault.rule }, "\(former.checker.violations)")
        _ = fault.scene.play(weeks: 3)
    }
}
