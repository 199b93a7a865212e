import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests that a new order of the waves neither repeats nor drops the work on a node.
struct ReplanTests {
    private static let (minor, nextMinor) = ("v1.35", "v1.36")
    /// The events after which `a` is back in service, without and with its workloads having recovered.
    private static let returns: [[RunEvent]] = [.maintained(), .maintained() + [.recovered(node: "a")]]

    /// A run that was interrupted in its first wave, after `events`. It has uncordoned `b` without its maintenance.
    private func resumed(_ waves: [[String]], versions: [String] = [], after events: [RunEvent]) -> StateMachineHarness
    {
        var machine = StateMachineHarness(waves, pods: .web(on: "b", "c")) {
            for (index, version) in versions.enumerated() { $0.waves[index].version = Version(version) }
        }
        machine.replay([.admitted(2)] + events + [.interrupted, .uncordoned(node: "b"), .resumed])
        return machine
    }

    private func replan(_ machine: inout StateMachineHarness, _ waves: [([String], String)]) {
        let planned = waves.map { PlannedWave(rounds: 1, nodes: $0, version: $1) }
        machine.replay([machine.run.recorded.replanEvent(reason: "less room", waves: planned)])
    }

    private func waves(of machine: StateMachineHarness) -> [[String]] { machine.run.spec.waves.map(\.nodes) }

    @Test(arguments: returns)
    func `a maintained node does not move with its postponed wave`(events: [RunEvent]) {
        var machine = resumed([["a", "b"], ["c"]], after: events)
        machine.observe()
        machine.observe(after: .seconds(901))
        let effects = machine.handle(.validationFailed(wave: 1, reason: "web is spent"))
        for case .record(let event) in effects { machine.replay([event]) }
        #expect(waves(of: machine) == [["a", "c"], ["b"]])
        #expect(machine.run.recorded.waveToValidate?.nodes == ["c"])
    }

    @Test(arguments: returns + [.afterFirstStep])
    func `a started node stays in the current wave, and still gets the next version`(events: [RunEvent]) {
        let versions = [Self.minor, Self.minor, Self.nextMinor]
        var machine = resumed([["a", "b"], ["c"], ["a", "b", "c"]], versions: versions, after: events)
        let phase = machine.run.nodes["a"]?.phase
        replan(&machine, Array(zip([["c"], ["a", "b"], ["a", "b", "c"]], versions)))
        #expect(waves(of: machine) == [["a", "c"], ["b"], ["a", "b", "c"]])
        #expect(machine.run.nodes["a"]?.phase == phase)
    }

    @Test(arguments: returns)
    func `a started node finishes its wave before a new plan that begins with the next version`(events: [RunEvent]) {
        var machine = resumed([["a", "b"], ["a", "b"]], versions: [Self.minor, Self.nextMinor], after: events)
        replan(&machine, [(["a"], Self.nextMinor), (["b"], Self.nextMinor)])
        #expect(waves(of: machine) == [["a"], ["a"], ["b"]])
        #expect(machine.observe() == [.validateWave(wave: 1)])
        #expect(machine.admit(1).contains(.record(.waveFinished(wave: 1))))
        machine.record(.waveFinished(wave: 1))
        #expect(machine.run.recorded.waveToValidate?.nodes == ["a"])
    }

    @Test func `a maintained node is not chosen as a missing canary`() {
        var machine = StateMachineHarness([["c"], ["a", "b"]]) { $0.waves[0].isCanary = true }
        machine.replay([.skipped(node: "c", because: .notNeeded), .waveFinished(wave: 1)])
        machine.replay([.waveAdmitted(wave: 2, healthy: [])] + .maintained() + [.recovered(node: "a")])
        machine.replay([.interrupted, .uncordoned(node: "b"), .resumed])
        for case .record(let event) in machine.observe() { machine.replay([event]) }
        #expect(machine.run.currentWave?.isCanary == true)
        #expect(machine.run.recorded.waveToValidate?.nodes == ["b"])
    }

    @Test func `a drain whose evictions were not recorded is still expected to have replacements under way`() {
        let machine = resumed([["a", "b"]], after: [.cordoned(node: "a"), .uncordoned(node: "a")])
        #expect(machine.run.recorded.mayAwaitReplacements(at: machine.now + .seconds(899)))
        #expect(!machine.run.recorded.mayAwaitReplacements(at: machine.now + .seconds(900)))
    }

    /// Earlier releases moved a maintained node with its wave, and maintained it again.
    @Test func `a journal in which a node came twice is read as it was written`() {
        var machine = resumed([["a", "b"], ["c"]], after: .maintained() + [.recovered(node: "a")])
        machine.replay([
            .replanned(reason: "less room", waves: [["c"], ["a", "b"]].map { .init(rounds: 1, nodes: $0) })
        ])
        machine.replay([.admitted(2)] + .maintained("c") + [.waveFinished(wave: 1)])
        machine.replay([.waveAdmitted(wave: 2, healthy: [])] + .emptied("a"))
        #expect(machine.run.nodes["a"]?.phase == .inMaintenance)
    }
}
