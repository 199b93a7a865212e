import ClusterModel
import PlanModel
import Rollout
import Testing

/// A run of `evenkeel maintain` or of the agent exits where an interactive run would sleep.
struct UnattendedRunTests {
    /// The test begins at 00:16 on a Thursday, and this window closes at 01:00.
    private static let thursdays = MaintenanceWindowSchedule([
        MaintenanceWindow(days: [4], start: 0, end: 60, zone: .utc)
    ])
    private static let hour = Duration.seconds(3600)
    private static let nextWindow = "Thu 1970-01-08 00:00 UTC"

    private func machine(
        steps: [String] = ["patch"],
        _ change: (inout RunStateMachineConfiguration) -> Void = { _ in }
    ) -> StateMachineHarness {
        StateMachineHarness([["a"], ["b"]], steps: steps) {
            ($0.isUnattended, $0.windows) = (true, Self.thursdays)
            change(&$0)
        }
    }

    private func waits(_ reason: String) -> [RunEffect] { [.record(.halted(reason: "\(reason)", code: .awaitsWindow))] }

    @Test(arguments: [true, false])
    func `after the window closes, an unattended run finishes its node and halts instead of waiting`(isUnattended: Bool)
    {
        var machine = machine { $0.isUnattended = isUnattended }.begun(.emptied())
        machine.observe(after: Self.hour)
        #expect(machine.record(.patched(), .verified(node: "a")) == [.uncordon(node: "a")])
        let reason = "wave 2 is waiting for the maintenance window that opens at \(Self.nextWindow)"
        let effects = machine.record(.uncordoned(node: "a"), .waveFinished(wave: 1))
        #expect(effects == (isUnattended ? waits(reason) : [.record(.nodeStartsPaused(reason: "\(reason)"))]))
    }

    @Test func `with the pause policy, the run halts after the current step and keeps its node cordoned`() {
        var machine = machine(steps: ["patch", "reboot"]) { $0.onWindowClose = .pause }.begun(.emptied())
        machine.handle(.stepStarted(node: "a"))
        #expect(machine.observe(after: Self.hour).isEmpty)
        let reason = "the maintenance window has closed, so the rest of wave 1 is postponed until \(Self.nextWindow)"
        #expect(machine.record(.patched()) == waits(reason))
        machine.record(.halted(reason: "\(reason)", code: .awaitsWindow))
        #expect(
            machine.run.recorded.haltCode == .awaitsWindow
                && machine.run.recorded.cordonedNodes == ["a"]
        )
    }

    @Test(arguments: [600, 7200])
    func `the run waits for the canary's soak time only if it ends before the window closes`(seconds: Int) {
        var machine = machine { ($0.waves[0].isCanary, $0.soak) = (true, .seconds(seconds)) }
        machine.observe()
        let effects = machine.play(wave: 1, on: "a")
        let watches = RunEvent.nodeStartsPaused(reason: "monitoring the canary for 10 min before other nodes start")
        let halts = waits("wave 2 cannot start until the canary period ends at Thu 1970-01-01 02:16 UTC")
        #expect(effects == (seconds == 600 ? [.record(watches)] : halts))
    }

    @Test(arguments: NextWaveStartPolicy.allCases)
    func `a run that starts no wave only finishes the node that is out`(pace: NextWaveStartPolicy) {
        var machine = machine {
            ($0.onlyFinishesStartedNodes, $0.pace, $0.maxOut, $0.nodesToPrepare) = (true, pace, .count(2), ["b"])
        }
        machine.replay([.admitted(0)] + .emptied() + [.resumed])
        #expect(machine.observe() == [.step(0)])
        let rest: [RunEvent] = [.patched(), .verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)]
        #expect(
            machine.record(rest)
                == waits(
                    "wave 2 will not start now, because the run was resumed only to finish the nodes that were already out of service"
                )
        )
    }

    @Test func `a run that starts no wave uncordons a node on which nothing has begun`() {
        var machine = machine { $0.onlyFinishesStartedNodes = true }
        machine.replay([.admitted(0), .resumed])
        #expect(machine.observe() == [.uncordon(node: "a")])
        #expect(
            machine.record(.uncordoned(node: "a"))
                == waits(
                    "wave 1 will not start now, because the run was resumed only to finish the nodes that were already out of service"
                )
        )
    }

    @Test func `the run finishes although a node could not be prepared`() {
        var machine = machine { $0.nodesToPrepare = ["a", "b"] }
        machine.observe()
        machine.record(.failed(.pending, "its mirror is away"), .prepared(node: "b", steps: []), .waveFinished(wave: 1))
        #expect(machine.play(wave: 2, on: "b") == .end)
    }

    @Test func `the run does not finish if a node has failed in its maintenance`() {
        var machine = machine { $0.maxFailures = 2 }.begun(.afterFirstStep + [.failed(.verifying, "not Ready")])
        machine.record(.waveFinished(wave: 1))
        #expect(
            machine.play(wave: 2, on: "b") == [
                .halt("no nodes are left to start, but a problem remains on a: not Ready")
            ]
        )
    }
}
