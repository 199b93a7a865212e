import ClusterModel
import Rollout
import Testing

/// Tests API outages that last longer than a timeout of the run.
struct WatchGapTests {
    /// Node `a` has finished all its steps. If `isInWatchGap` is true, the last step ended during an API outage.
    private func maintained(isInWatchGap: Bool) -> StateMachineHarness {
        var machine = StateMachineHarness().begun(.emptied())
        machine.nodes[0].ready = false
        if isInWatchGap { machine.handle(.watchLost(since: machine.now)) } else { machine.observe() }
        #expect(machine.record(.patched()).isEmpty)
        return machine
    }

    @Test(arguments: [(true, 660), (false, 601)])
    func `a node that is healthy when it is observed does not time out, even after an outage`(
        isInWatchGap: Bool,
        seconds: Int
    ) {
        var machine = maintained(isInWatchGap: isInWatchGap)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(seconds)) == [.record(.verified(node: "a"))])
    }

    @Test func `a node that is not Ready after an API outage still gets its full timeout`() {
        var machine = maintained(isInWatchGap: true)
        #expect(machine.observe(after: .seconds(660)).isEmpty)
        #expect(machine.observe(after: .seconds(600)).isEmpty)
        let reason = "the node is still not Ready 10 min after maintenance"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.verifying, reason))])
    }

    @Test func `a run that is stopped during an outage still verifies the node afterwards`() {
        var machine = maintained(isInWatchGap: true)
        #expect(machine.record(.interrupted).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(660)).isEmpty)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(1)) == [.record(.verified(node: "a"))])
    }

    @Test func `a watch gap that is noticed late counts from its start`() {
        var machine = maintained(isInWatchGap: false)
        machine.stateMachine.receive(
            .watchLost(since: StateMachineHarness.start),
            at: StateMachineHarness.start + .seconds(700)
        )
        #expect(machine.observe(after: .seconds(1200)).isEmpty)
        #expect(machine.observe(after: .seconds(500)).isEmpty)
    }

    @Test func `a slow API server extends a node's timeout, but not for ever`() {
        var machine = maintained(isInWatchGap: false)
        for _ in 0..<410 { #expect(machine.handle(.serverIsSlow, after: .seconds(10)).isEmpty) }
        #expect(!machine.handle(.serverIsSlow, after: .seconds(101)).isEmpty)
    }

    @Test func `a slow API server gets four evictions at once, and the rest when it has recovered`() {
        let pods: [Pod] = (1...8).map { .named("p\($0)", on: "a") }
        var machine = StateMachineHarness(pods: pods) { $0.defaultBudget = nil }.begun()
        machine.handle(.serverIsSlow)
        #expect(machine.record(.cordoned(node: "a")).count == 4)
        #expect(machine.handle(.tick, after: .seconds(15)).count == 3)
    }

    @Test func `an API outage does not count against the drain timeout`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun([.cordoned(node: "a"), .evicted("p")])
        machine.pods[0].terminating = true
        #expect(machine.observe(after: .seconds(600)).isEmpty)
        machine.handle(.watchLost(since: machine.now))
        #expect(machine.observe(after: .seconds(3600)).isEmpty)
        #expect(machine.observe(after: .seconds(1200)).isEmpty)
        let reason = "the drain timed out after 30 min; shop/p is still on the node"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.draining, reason))])
    }
}
