import ClusterModel
import Rollout
import Testing

/// The cluster does not answer for longer than a deadline.
struct WatchGapTests {
    /// Node `a` has all its steps behind it; where `isBlind`, the last one ended while the cluster could not be seen.
    private func maintained(isInWatchGap: Bool) -> StateMachineHarness {
        var machine = StateMachineHarness().begun(.emptied())
        machine.nodes[0].ready = false
        if isInWatchGap { machine.handle(.watchLost(since: machine.now)) } else { machine.observe() }
        #expect(machine.record(.patched()).isEmpty)
        return machine
    }

    @Test(arguments: [(true, 660), (false, 601)])
    func `a node that is well when it is looked at is not late, be it after an outage`(isInWatchGap: Bool, seconds: Int)
    {
        var machine = maintained(isInWatchGap: isInWatchGap)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(seconds)) == [.record(.verified(node: "a"))])
    }

    @Test func `a node that is not Ready after an outage of the API still has all of its time`() {
        var machine = maintained(isInWatchGap: true)
        #expect(machine.observe(after: .seconds(660)).isEmpty)
        #expect(machine.observe(after: .seconds(600)).isEmpty)
        let reason = "not Ready 10 min after its service"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.verifying, reason))])
    }

    @Test func `a run that is told to stop during the outage checks the node after it, too`() {
        var machine = maintained(isInWatchGap: true)
        #expect(machine.record(.interrupted).isEmpty)
        #expect(machine.handle(.tick, after: .seconds(660)).isEmpty)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(1)) == [.record(.verified(node: "a"))])
    }

    @Test func `a silence that is noticed at its end counts from its begin`() {
        var machine = maintained(isInWatchGap: false)
        machine.stateMachine.receive(
            .watchLost(since: StateMachineHarness.start),
            at: StateMachineHarness.start + .seconds(700)
        )
        #expect(machine.observe(after: .seconds(1200)).isEmpty)
        #expect(machine.observe(after: .seconds(500)).isEmpty)
    }

    @Test func `an outage of the API takes no time from a drain`() {
        var machine = StateMachineHarness(pods: .web(on: "a", "b")).begun([.cordoned(node: "a"), .evicted("p")])
        machine.pods[0].terminating = true
        #expect(machine.observe(after: .seconds(600)).isEmpty)
        machine.handle(.watchLost(since: machine.now))
        #expect(machine.observe(after: .seconds(3600)).isEmpty)
        #expect(machine.observe(after: .seconds(1200)).isEmpty)
        let reason = "not drained in 30 min: shop/p is still there"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.draining, reason))])
    }
}
