import ClusterModel
import PlanModel
import Rollout
import Testing

/// A node counts as back only after a pod has started on it since its last step.
struct PodStartCheckTests {
    private static let solo = WorkloadID.shop("Deployment", "solo")
    private static let noProbe = RunEvent.probeUnavailable(node: "a", reason: "no right")
    private static let hanging = Pod.named("new", on: "a", ready: false) { $0.phase = .pending }

    /// A run whose step has just ended on `a`. The node `b` is next.
    private func maintained(
        pods: [Pod] = .web(on: "b", "c"),
        _ change: (inout RunStateMachineConfiguration) -> Void = { _ in }
    ) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"]], pods: pods) {
            $0.podCheck = PodStartCheckOptions(notReadyDelay: .seconds(60))
            change(&$0)
        }.begun(.emptied())
        machine.replay([.patched()])
        return machine
    }

    /// `a` is back without a proof, and `b` is cordoned.
    ///
    /// - Parameter waiting: How many pods the proof of the second wave expects to wait for `b`.
    private func unproven(pods: [Pod] = .web(on: "b", "c"), waiting: Int? = nil) -> StateMachineHarness {
        var machine = maintained(pods: pods)
        machine.replay([Self.noProbe, .verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)])
        machine.observe(after: .seconds(60))
        let health = WorkloadHealth(workload: StateMachineHarness.web, healthy: 2, waiting: waiting)
        machine.replay([.waveAdmitted(wave: 2, healthy: [health]), .cordoned(node: "b")])
        return machine
    }

    /// `b` is drained, and the replacement of its pod is stuck in Pending on `a`.
    private func withHangingPod() -> StateMachineHarness {
        var machine = unproven()
        machine.pods[0] = Self.hanging
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b"), .drained(node: "b")])
        return machine
    }

    // MARK: The probe pod

    @Test func `a node is verified only after its probe pod has started`() {
        var machine = maintained()
        #expect(machine.observe() == [.runProbePod(node: "a")])
        #expect(machine.observe(after: .seconds(5)).isEmpty)
        #expect(machine.record(.podStarted(node: "a", pod: nil)) == [.record(.verified(node: "a"))])
    }

    @Test(arguments: [true, false])
    func `the probe pod does not wait for the kubelet's report, if the node has rebooted`(hasRebooted: Bool) {
        var machine = StateMachineHarness { $0.podCheck = PodStartCheckOptions(notReadyDelay: .seconds(60)) }
            .begun(.emptied()) { $0.nodes[0].ready = false }
        var report = PlaybookStepResult(name: "patch", outcome: .done)
        report.bootID = hasRebooted ? "new" : nil
        let effects = machine.record(.stepFinished(node: "a", step: 0, report: report))
        #expect(effects == (hasRebooted ? [.runProbePod(node: "a")] : []))
        #expect(PodStartCheck.waitBesideProbe(on: "a", in: machine.run) == .kubelet)
        (machine.nodes[0].ready, machine.nodes[0].bootID) = (true, "new")
        #expect(machine.observe() == (hasRebooted ? [] : [.runProbePod(node: "a")]))
        #expect(PodStartCheck.waitBesideProbe(on: "a", in: machine.run) == nil)
    }

    @Test func `a node whose probe pod does not start fails with the cause, and stays cordoned`() {
        var machine = maintained()
        machine.observe()
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.pending, "no bridge plugin")))
        let reason = "no pod has started on the node in the 10 min since maintenance ended: no bridge plugin"
        #expect(machine.observe(after: .seconds(1)) == [.runProbePod(node: "a")])
        #expect(machine.observe(after: .seconds(600)) == [.record(.failed(.verifying, reason))])
        #expect(machine.record(.failed(.verifying, reason)).isEmpty)
        #expect(!PodStartCheck.wantsProbe(on: "a", in: machine.run))
        #expect(machine.handle(.dropped(.runProbePod(node: "a"))) == [.halt("a: \(reason)")])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
    }

    @Test func `a node whose probe pod has lost a connection fails with it within a minute`() {
        var machine = maintained()
        machine.observe()
        let reason = "a connection that worked before its maintenance fails: no DNS"
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.loss, LocalizableMessage(reason))))
        #expect(machine.observe(after: .seconds(45)) == [.runProbePod(node: "a")])
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.verifying, reason))])
    }

    @Test func `a run that waits for a lost connection says so, with the time at which the node fails`() {
        var machine = maintained()
        machine.observe()
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.loss, "no DNS")))
        machine.observe(after: .seconds(31))
        let wait = machine.run.waveWaitDescription()
        #expect(wait?.reason == "waiting for a to pass its connectivity checks")
        #expect(wait?.until != nil && wait?.until == machine.run.waitDescription(of: "a")?.until)
    }

    @Test func `the cause of a waiting probe pod is named only when it is late`() {
        var machine = maintained()
        machine.observe()
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.pending, "no network")))
        machine.observe(after: .seconds(29))
        #expect(machine.run.waitDescription(of: "a")?.reason == "no pod has started on the node yet")
        machine.observe(after: .seconds(1))
        #expect(
            machine.run.waitDescription(of: "a")?.reason.description
                == "no pod has started on the node yet: no network"
        )
    }

    @Test func `no other node starts early while a probe pod is slow`() {
        var machine = maintained { $0.pace = .eager }
        machine.handle(.noEarlyStart)
        #expect(machine.observe(after: .seconds(5)).earlyStartCandidates == [["b"]])
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.pending, "no bridge plugin")))
        machine.handle(.noEarlyStart)
        #expect(machine.observe(after: .seconds(31)).earlyStartCandidates.isEmpty)
        #expect(machine.run.waveWaitDescription()?.reason == "waiting for a pod to start on a")
    }

    @Test func `an abort uncordons a maintained node only after its probe pod has started`() {
        var machine = maintained()
        #expect(machine.record(.aborting(by: "kim")) == [.runProbePod(node: "a")])
        #expect(machine.record(.podStarted(node: "a", pod: nil)) == [.uncordon(node: "a")])
    }

    @Test func `an abort that waits for a probe pod announces its own timeout of one minute`() {
        var machine = maintained()
        machine.record(.aborting(by: "kim"))
        machine.handle(.attemptFailed(.runProbePod(node: "a"), FailedAttempt(.pending, "no bridge plugin")))
        machine.observe(after: .seconds(31))
        #expect(machine.run.waitDescription(of: "a")?.until == StateMachineHarness.start + .seconds(60))
        #expect(machine.run.waveWaitDescription() == nil)
    }

    @Test(arguments: [true, false])
    func `a broken node returns after an undo only if the step has one, and a pod starts`(hasUndo: Bool) {
        var machine = maintained { ($0.undoesFailures, $0.undoableSteps) = (true, hasUndo ? ["a": [0]] : [:]) }
        let effects = machine.record(.failed(.verifying, "no pod"))
        #expect(effects == [hasUndo ? .undoStep(node: "a", step: 0) : .halt("a: no pod")])
        guard hasUndo else { return }
        let undone = RunEvent.undone(node: "a", step: 0, report: PlaybookStepResult(name: "undo", outcome: .done))
        #expect(machine.record(undone) == [.runProbePod(node: "a")])
        #expect(machine.record(.leftCordoned(node: "a", reason: "no pod starts there")) == [.halt("a: no pod")])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
    }

    @Test func `a node with the taint unreachable stays cordoned`() {
        var machine = StateMachineHarness().begun(.emptied()) {
            $0.nodes[0].taints = [Taint(key: "node.kubernetes.io/unreachable", effect: .noSchedule)]
        }
        #expect(machine.record(.patched()).isEmpty)
        machine.nodes[0].taints = []
        #expect(machine.observe() == [.record(.verified(node: "a"))])
    }

    // MARK: Without a probe pod

    @Test func `an old Ready status counts only after a dead kubelet would have been noticed`() {
        var machine = maintained { $0.timeouts.nodeReady = .seconds(20) }
        #expect(machine.record(Self.noProbe).isEmpty)
        #expect(machine.observe(after: .seconds(59)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.record(.verified(node: "a"))])
    }

    @Test(arguments: [("containerd://1.7.24", true), ("containerd://Unknown", false)])
    func `a heartbeat after the step verifies the node, unless the kubelet has lost its runtime`(
        runtime: String,
        isVerified: Bool
    ) {
        var machine = maintained()
        machine.record(Self.noProbe)
        machine.nodes[0].heartbeat = machine.now + .seconds(3)
        machine.nodes[0].containerRuntime = runtime
        #expect(machine.observe(after: .seconds(3)) == (isVerified ? [.record(.verified(node: "a"))] : []))
    }

    @Test func `the next node gets its step only when the first pod has its network`() {
        var machine = withHangingPod()
        #expect(machine.observe().isEmpty)
        #expect(machine.run.waitDescription(of: "b")?.reason == "waiting for shop/new to start on a")
        machine.pods[0].isPendingWithAddress = true
        let started = RunEvent.podStarted(node: "a", pod: .shop("new"))
        #expect(machine.observe() == [.record(started)])
        #expect(machine.record(started) == [.step(0, on: "b")])
    }

    @Test func `the next node waits for a replacement that has no node yet, but not for ever`() {
        var machine = withHangingPod()
        machine.pods.removeFirst()
        #expect(machine.observe().isEmpty)
        #expect(machine.observe(after: .seconds(30)) == [.step(0, on: "b")])
    }

    /// Just after its uncordon, `a` still has the taint `unschedulable`. So the proof finds no other node for the pod.
    @Test(arguments: [true, false])
    func `the next node also waits for a replacement that was expected to wait for its own node`(isCreated: Bool) {
        var machine = unproven(waiting: 1)
        machine.nodes[0].taints = [Taint(key: Taint.unschedulableKey, effect: .noSchedule)]
        machine.pods = [machine.pods[1]] + (isCreated ? [.named("new", on: nil)] : [])
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b"), .drained(node: "b")])
        #expect(machine.observe().isEmpty)
        machine.nodes[0].taints = []
        machine.pods = [machine.pods[0], Self.hanging]
        #expect(machine.observe(after: .seconds(1)).isEmpty)
        #expect(machine.run.waitDescription(of: "b")?.reason == "waiting for shop/new to start on a")
    }

    @Test func `the next node does not wait for a replacement that cannot run on the returned node`() {
        let pinned = Pod.named("p", on: "b") { $0.nodeSelector = ["disk": "ssd"] }
        var machine = unproven(pods: [pinned, .named("q", on: "c")], waiting: 1)
        machine.pods.removeFirst()
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b"), .drained(node: "b")])
        #expect(machine.observe() == [.step(0, on: "b")])
    }

    @Test(arguments: [true, false])
    func `evictions wait until the scheduler can use the returned node, but not for ever`(losesTaint: Bool) {
        var machine = maintained()
        machine.replay([Self.noProbe, .verified(node: "a"), .uncordoned(node: "a"), .waveFinished(wave: 1)])
        machine.nodes[0].taints = [Taint(key: Taint.unschedulableKey, effect: .noSchedule)]
        let health = WorkloadHealth(workload: StateMachineHarness.web, healthy: 2)
        machine.replay([.waveAdmitted(wave: 2, healthy: [health]), .cordoned(node: "b")])
        #expect(machine.observe().isEmpty)
        if losesTaint { machine.nodes[0].taints = [] }
        #expect(machine.observe(after: .seconds(losesTaint ? 1 : 30)) == [.eviction(of: "p", from: "b")])
    }

    @Test func `a pod in the host network proves nothing`() {
        var machine = withHangingPod()
        machine.pods.append(.named("agent", on: "a", of: Self.solo) { $0.isInHostNetwork = true })
        #expect(machine.observe().isEmpty)
    }

    @Test func `a node whose first pod hangs is cordoned again, loses that pod, and is checked first on resume`() throws
    {
        var machine = withHangingPod()
        machine.observe()
        let failure = try #require(machine.observe(after: .seconds(600)).first)
        guard case .record(let event) = failure, case .nodeFailed("a", .verifying, let reason) = event else {
            Issue.record("not a failure of the node: \(failure)")
            return
        }
        #expect(reason.description.contains("shop/new is still waiting for its sandbox"))
        #expect(machine.record(event) == [.uncordon(node: "b"), .cordon(node: "a")])
        #expect(machine.record(.uncordoned(node: "b"), .cordoned(node: "a")) == [.eviction(of: "new")])
        #expect(machine.record(.evicted("new")).isEmpty)
        machine.pods[0] = .named("newer", on: "b")
        #expect(machine.observe() == [.record(.gone("new"))])
        #expect(machine.record(.gone("new")) == [.halt("a: \(reason)")])
        #expect(machine.run.recorded.cordonedNodes == ["a"])
        machine.replay([.halted(reason: reason), .resumed])
        #expect(machine.observe() == [.runProbePod(node: "a")])
    }

    @Test func `the last healthy pod of a workload stays while another pod tests the returned node`() {
        var machine = unproven(pods: .web(on: "b", "c") + [.named("only", on: "b", of: Self.solo)])
        #expect(machine.observe() == [.eviction(of: "p", from: "b")])
        machine.pods[0] = Self.hanging
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b")])
        #expect(machine.observe(after: .seconds(100)).isEmpty)
        #expect(machine.record(.podStarted(node: "a", pod: .shop("new"))) == [.eviction(of: "only", from: "b")])
    }

    @Test func `the last healthy pod leaves if no other pod can test the returned node`() {
        var machine = unproven(pods: .web(on: "c", "c") + [.named("only", on: "b", of: Self.solo)])
        #expect(machine.observe() == [.eviction(of: "only", from: "b")])
    }

    // MARK: NotReady in a later wave

    /// `a` was maintained in the first wave and is NotReady now, while `b` is about to be drained.
    private func lostInLaterWave() -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"]], pods: .web(on: "b", "c")).begun(
            .maintained() + [.waveFinished(wave: 1)]
        )
        machine.admit(2)
        (machine.nodes[0].ready, machine.nodes[0].notReadyMessage) = (false, "container runtime is down")
        machine.replay([.cordoned(node: "b")])
        return machine
    }

    @Test func `a maintained node that turns NotReady stops evictions until it is Ready again`() {
        var machine = lostInLaterWave()
        #expect(machine.observe().isEmpty)
        machine.nodes[0].ready = true
        #expect(machine.observe(after: .seconds(10)) == [.eviction(of: "p", from: "b")])
    }

    @Test func `a maintained node that stays NotReady fails with its message, and is not maintained again`() {
        var machine = lostInLaterWave()
        machine.observe()
        let reason = "the node returned to service, but has been NotReady for 1 min: container runtime is down"
        #expect(machine.observe(after: .seconds(60)) == [.record(.failed(.returned, reason))])
        #expect(machine.record(.failed(.returned, reason)) == [.uncordon(node: "b")])
        machine.replay([.uncordoned(node: "b"), .halted(reason: "\(reason)"), .resumed])
        #expect(machine.run.spec.waves.map(\.nodes) == [["a"], ["b"]])
        #expect(machine.run.nodes["a"]?.phase == .recovered)
    }

    @Test func `a NotReady node that a person has cordoned does not stop the run`() {
        var machine = lostInLaterWave()
        machine.nodes[0].unschedulable = true
        #expect(machine.observe() == [.eviction(of: "p", from: "b")])
    }
}
