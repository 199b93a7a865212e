import ClusterModel
import PlanModel
import Planning
import Rollout
import Testing

/// Tests the rebalancing between the return of the last node and the end of the run.
struct RebalanceTests {
    private func heavy(_ name: String) -> Pod {
        .named(name, on: "a") { $0.requests = ResourceAmounts(cpu: 1500, pods: 1) }
    }

    /// A run whose only wave has ended with all pods on `a`. The eviction of the first pod is requested.
    private func moving() throws -> StateMachineHarness {
        var machine = StateMachineHarness([["c"]], pods: ["1", "2"].map(heavy)) { $0.rebalances = true }.begun(
            .maintained("c")
        )
        #expect(machine.record(.waveFinished(wave: 1)) == [.rebalance(mayMove: true)])
        let choice = try #require(Rebalancing.nextRelocation(mayMove: true, in: machine.run))
        #expect(machine.record(choice) == [.eviction(of: "1")])
        return machine
    }

    /// The summary of the rebalancing. Nil if another pod is still to move.
    private func sum(_ machine: StateMachineHarness) -> RebalanceSummary? {
        if case .rebalanced(let sum)? = Rebalancing.nextRelocation(mayMove: true, in: machine.run) { sum } else { nil }
    }

    @Test func `one pod is evicted, and the next is chosen after its replacement is Ready`() throws {
        var machine = try moving()
        #expect(machine.record(.evicted("1")).isEmpty)
        machine.pods[0] = .named("3", on: "b", ready: false)
        #expect(machine.observe().isEmpty)
        machine.pods[0].ready = true
        let moved = RunEvent.relocated(pod: .shop("1"), hasLeft: true)
        #expect(machine.observe() == [.record(moved)])
        #expect(machine.record(moved) == [.rebalance(mayMove: true)])
        let sum = try #require(self.sum(machine))
        #expect(sum.pods == 1 && sum.before == NodeUtilizationRange(highest: 75, lowest: 0))
        #expect(machine.record(.rebalanced(sum)) == .end)
    }

    @Test func `a refused pod is left alone, and so is one that came back to its node`() throws {
        var (refused, back) = (try moving(), try moving())
        refused.record(.refused("1", until: StateMachineHarness.start + .seconds(5)))
        back.pods[0] = heavy("3")
        #expect(back.observe() == [.record(.relocated(pod: .shop("1"), hasLeft: false))])
        back.record(.relocated(pod: .shop("1"), hasLeft: false))
        #expect(sum(refused)?.pods == 0 && sum(back)?.pods == 0)
    }

    @Test func `a stop during a move ends the run, and a resumed run waits for the same replacement`() throws {
        var machine = try moving()
        #expect(machine.record(.interrupted).isEmpty, "the eviction is on its way")
        #expect(machine.record(.evicted("1")) == [.haltOnRequest])
        machine.record(.halted(reason: "interrupted"))
        machine.pods[0] = .named("3", on: "b", ready: false)
        machine.observe()
        #expect(machine.record(.resumed).isEmpty)
        machine.pods[0].ready = true
        #expect(machine.observe() == [.record(.relocated(pod: .shop("1"), hasLeft: true))])
    }

    @Test func `a workload that does not recover halts the run`() throws {
        var machine = try moving()
        machine.record(.evicted("1"))
        machine.pods[0] = .named("3", on: nil)
        #expect(machine.observe().isEmpty)
        let first = machine.observe(after: .seconds(3600)).first
        let reason = if case .record(.halted(let reason, _))? = first { "\(reason)" } else { "it waits for ever" }
        #expect(reason.contains("Deployment shop/web has still not recovered"))
    }

    @Test func `no pod is moved unless rebalancing is enabled`() {
        var machine = StateMachineHarness([["c"]], pods: ["1", "2"].map(heavy)).begun(.maintained("c"))
        #expect(machine.record(.waveFinished(wave: 1)) == .end)
    }
}
