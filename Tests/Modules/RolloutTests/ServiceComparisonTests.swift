import ClusterModel
import PlanModel
import Rollout
import Testing

/// The user's probes and the balancer's servers must work again, if they worked before the maintenance.
struct ServiceComparisonTests {
    private static let probe = ServiceObservation(.probe, name: "shop/web http", source: "here", service: "shop/web")
    private static let all = [probe] + ["a", "b", "c"].map(server)
    private static let probeText =
        "the probe \u{201C}shop/web http\u{201D} is failing (503), although it worked before maintenance"

    private static func server(_ node: String) -> ServiceObservation {
        ServiceObservation(.balancerServer, name: "web/\(node)", source: "lb", service: "web", node: node)
    }

    private func machine(pods: [Pod] = [], after events: [RunEvent]) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"]], pods: pods)
        var baseline = RunBaseline()
        baseline.services = Self.all
        machine.replay([.baselineRecorded(baseline: baseline)] + events)
        machine.observe()
        return machine
    }

    /// Answers for `time`, as often as the run asks. All that `answers` does not name works.
    ///
    /// - Returns: the first effects that are no further question.
    private func answer(
        _ machine: inout StateMachineHarness,
        _ answers: [ServiceObservation: ServiceObservation.Answer] = [:],
        for time: Duration = .zero
    ) -> [RunEffect] {
        let (end, all) = (
            machine.now + time, Dictionary(uniqueKeysWithValues: Self.all.map { ($0, answers[$0] ?? .works) })
        )
        while true {
            machine.stateMachine.receive(.servicesObserved(all, askedAt: machine.now), at: machine.now)
            let effects = machine.handle(.dropped(.observeServices))
            if !effects.isEmpty || machine.now >= end { return effects }
            let later = machine.handle(.tick, after: .seconds(2)).filter { $0 != .observeServices }
            if !later.isEmpty { return later }
        }
    }

    @Test func `a node is verified only after a probe has worked since its step`() {
        var machine = machine(after: [.admitted(0)] + .afterFirstStep)
        #expect(answer(&machine, [Self.probe: .fails("503")], for: .seconds(40)).isEmpty)
        #expect(answer(&machine) == [.record(.verified(node: "a"))])
    }

    @Test func `a probe that fails after a step fails the node within a minute, before its uncordon`() {
        var machine = machine(after: [.admitted(0)] + .afterFirstStep)
        let effects = answer(&machine, [Self.probe: .fails("503")], for: .seconds(50))
        #expect(effects == [.record(.failed(.verifying, Self.probeText))])
    }

    @Test func `a probe that cannot be asked is tried again until the node's timeout`() {
        var machine = machine(after: [.admitted(0)] + .afterFirstStep)
        #expect(answer(&machine, [Self.probe: .noData("no login")], for: .seconds(590)).isEmpty)
        let reason = "the probe \u{201C}shop/web http\u{201D} has not been verified yet, because no login"
        #expect(
            answer(&machine, [Self.probe: .noData("no login")], for: .seconds(20)) == [
                .record(.failed(.verifying, reason))
            ]
        )
    }

    @Test func `a probe is excused while its only pod waits for the node, and the log says so`() {
        var machine = machine(pods: [.named("p", on: nil)], after: [.admitted(1)] + .afterFirstStep)
        let excuse =
            "the probe \u{201C}shop/web http\u{201D} is failing, possibly because \(StateMachineHarness.web) has no healthy pod"
        #expect(
            answer(&machine, [Self.probe: .fails("503")])
                == [.record(.failureExcused(reason: "\(excuse)")), .record(.verified(node: "a"))]
        )
    }

    @Test func `a server that stays down after the uncordon fails its node`() {
        var machine = machine(after: [.admitted(0)] + .maintained())
        let reason =
            "after the uncordon, load balancer server web/a is failing (DOWN), although it worked before maintenance"
        #expect(
            answer(&machine, [Self.server("a"): .fails("DOWN")], for: .seconds(50)) == [
                .record(.failed(.verifying, reason))
            ]
        )
    }

    @Test func `the server of another node fails nothing`() {
        var machine = machine(after: [.admitted(0)] + .maintained())
        #expect(answer(&machine, [Self.server("c"): .fails("MAINT")]) == [.record(.waveFinished(wave: 1))])
    }

    @Test func `no node leaves with the last server that works`() {
        var machine = machine(after: [])
        let others: [ServiceObservation: ServiceObservation.Answer] = [
            Self.server("b"): .fails("MAINT"), Self.server("c"): .fails("MAINT"),
        ]
        #expect(answer(&machine, others, for: .seconds(100)).isEmpty)
        #expect(answer(&machine) == [.validateWave(wave: 1)])
    }

    @Test func `a probe that fails between waves holds the next wave, and blames no node`() {
        var machine = machine(after: [.admitted(0)] + .maintained() + [.waveFinished(wave: 1)])
        #expect(answer(&machine, [Self.probe: .fails("503")], for: .seconds(890)).isEmpty)
        let effects = answer(&machine, [Self.probe: .fails("503")], for: .seconds(20))
        #expect(effects == [.record(.drifted(reason: "\(Self.probeText)"))])
    }
}
