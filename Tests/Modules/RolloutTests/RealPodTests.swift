import ClusterModel
import PlanModel
import Rollout
import Testing

/// Real pods test the first node, and a pod that does not serve fails its node.
struct RealPodTests {
    private static let solo = WorkloadID.shop("Deployment", "solo")
    private static let only = Pod.named("only", on: "b", of: solo)
    private static let lost = PodReachability.Result.failed(reason: "no answer", mayOpenLater: false)

    private static func crashing(_ name: String, on node: String) -> Pod {
        .named(name, on: node, ready: false) { $0.startProblem = PodStartProblem(code: PodStartProblem.crashLoop) }
    }

    /// `a` is back from its maintenance, and its wave has ended.
    private func afterFirstNode(
        pods: [Pod],
        _ change: (inout RunStateMachineConfiguration) -> Void = { _ in }
    ) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["b"], ["c"]], pods: pods) {
            ($0.startsWithOneNode, $0.podCheck) = (true, PodStartCheckOptions(notReadyDelay: .zero))
            $0.podCheck?.checksConnections = true
            change(&$0)
        }
        machine.workloads.append(Workload(id: Self.solo, replicas: 1))
        var baseline = RunBaseline()
        (baseline.sources, baseline.workloads) = (["c"], [StateMachineHarness.web: [80]])
        machine.observe()
        machine.replay([.baselineRecorded(baseline: baseline), .admitted(2)] + .maintained())
        machine.replay([.podStarted(node: "a", pod: nil), .waveFinished(wave: 1)])
        return machine
    }

    /// `b` is cordoned.
    private func inSecondWave(pods: [Pod], watch: Duration = .zero) -> StateMachineHarness {
        var machine = afterFirstNode(pods: pods) { $0.podCheck?.defaultFirstNodeWatch = watch }
        let healthy = Dictionary(grouping: pods.compactMap(\.workload), by: \.self).map {
            WorkloadHealth(workload: $0.key, healthy: $0.value.count)
        }
        machine.replay([.waveAdmitted(wave: 2, healthy: healthy), .cordoned(node: "b")])
        return machine
    }

    /// The replica on `b` has left, and `successor` has come to `a`. The only pod of `solo` is still on `b`.
    private func with(_ successor: Pod, watch: Duration = .zero) -> StateMachineHarness {
        var machine = inSecondWave(pods: .web(on: "b", "c") + [Self.only], watch: watch)
        #expect(machine.observe() == [.eviction(of: "p", from: "b")])
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b")])
        machine.pods[0] = successor
        return machine
    }

    /// `a` is a suspect because of a crashing pod, which is evicted. `a` also has a healthy pod.
    private func isolated(seesCrash: Bool = false) -> StateMachineHarness {
        var machine = with(Self.crashing("new", on: "a"))
        machine.pods[2].node = "a"
        if seesCrash { machine.observe() }
        machine.replay([.podFailed(node: "a", pod: .shop("new"), workloads: [StateMachineHarness.web])])
        machine.replay([.nodeSuspected(node: "a", reason: "crash"), .uncordoned(node: "b"), .cordoned(node: "a")])
        #expect(machine.observe() == [.eviction(of: "new")])
        machine.replay([.evicted("new"), .gone("new")])
        return machine
    }

    @Test func `the first wave waits for the baseline`() {
        var machine = StateMachineHarness {
            $0.podCheck = PodStartCheckOptions(notReadyDelay: .zero)
            $0.podCheck?.recordsBaseline = true
        }
        #expect(machine.observe() == [.recordBaseline])
        #expect(machine.record(.baselineRecorded(baseline: RunBaseline())) == [.validateWave(wave: 1)])
    }

    @Test func `a last pod leaves only when a replica is Ready and reached on the first node`() {
        var machine = with(.named("new", on: "a", ready: false))
        #expect(machine.observe(after: .seconds(100)).isEmpty)
        machine.pods[0].ready = true
        #expect(machine.observe().isEmpty)
        let tested = RunEvent.firstNodeTested(node: "a", pod: .shop("new"))
        #expect(machine.handle(.podsChecked([PodReachability(of: machine.pods[0], .reached)])) == [.record(tested)])
        #expect(machine.record(tested) == [.eviction(of: "only", from: "b")])
    }

    @Test func `a drain that waits for the watch of the first node says so, and since when`() {
        var machine = with(.named("new", on: "a"), watch: .seconds(40))
        machine.observe()
        machine.handle(.podsChecked([PodReachability(of: machine.pods[0], .reached)]))
        let start = machine.run.waitDescription(of: "b")?.since
        machine.observe(after: .seconds(20))
        let wait = machine.run.waitDescription(of: "b")
        #expect(wait?.reason.description == "monitoring a for 40 s after its last playbook step")
        #expect(wait?.since == start)
    }

    @Test func `the first node is tested again at the end of its watch`() {
        var machine = with(.named("new", on: "a"), watch: .seconds(40))
        machine.observe()
        #expect(
            machine.handle(.podsChecked([PodReachability(of: machine.pods[0], .reached)]), after: .seconds(39)).isEmpty
        )
        #expect(machine.observe(after: .seconds(1)) == [.retestNode(node: "a")])
    }

    @Test func `a replica of a later node moves if the second node has only a last pod`() {
        var machine = inSecondWave(pods: .web(on: "c", "c") + [Self.only])
        #expect(machine.observe() == [.eviction(of: "p", from: "c")])
    }

    @Test func `without a replica to spare, last pods leave one at a time`() {
        var machine = inSecondWave(pods: [Self.only, .named("p", on: "b")])
        machine.workloads[0].replicas = 1
        let tested = RunEvent.firstNodeTested(node: "a", pod: nil)
        let gap = RunEvent.checkSkipped(
            check: .realPod,
            reason: "no pod of a multi-replica workload has been scheduled on \("a")",
            node: "a"
        )
        #expect(machine.observe() == [.record(gap), .record(tested)])
        #expect(machine.record(tested).evictedPods == ["only"])
    }

    @Test func `the time of a canary counts from when it has a pod`() {
        var machine = afterFirstNode(pods: .web(on: "b", "c")) {
            ($0.waves[0].isCanary, $0.soak) = (true, .seconds(30))
        }
        #expect(machine.observe() == [.eviction(of: "p", from: "b")])
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b")])
        machine.pods[0] = .named("new", on: "a")
        machine.observe(after: .seconds(20))
        machine.handle(.podsChecked([PodReachability(of: machine.pods[0], .reached)]))
        #expect(machine.observe(after: .seconds(29)).isEmpty)
        #expect(machine.observe(after: .seconds(1)) == [.validateWave(wave: 2)])
    }

    @Test func `a pod that crashes fails its node, even if it is Ready in between`() {
        var machine = with(Self.crashing("new", on: "a"))
        machine.observe()
        machine.handle(.clusterChanged(.pod(.named("new", on: "a"))), after: .seconds(30))
        #expect(machine.observe(after: .seconds(29)).isEmpty)
        let reason = "shop/new is failing after the node was uncordoned: CrashLoopBackOff"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.verifying, reason))])
    }

    @Test func `a slow start after one crash does not fail the node`() {
        var machine = with(Self.crashing("new", on: "a"))
        machine.observe()
        machine.pods[0].startProblem = nil
        #expect(machine.observe(after: .seconds(300)).isEmpty)
    }

    @Test func `a Ready pod that cannot be reached fails its node`() {
        var machine = with(.named("new", on: "a"))
        machine.observe()
        #expect(machine.handle(.podsChecked([PodReachability(of: machine.pods[0], Self.lost)])).isEmpty)
        let reason = "shop/new is not responding correctly after the node was uncordoned: no answer"
        #expect(machine.observe(after: .seconds(15)) == [.record(.failed(.verifying, reason))])
    }

    private static let network = PodTrait.annotation(key: "k8s.v1.cni.cncf.io/network-status")

    /// The replicas had a second network, and the new pod on `a` has none.
    private func withoutSecondNetwork() -> StateMachineHarness {
        var pods = [Pod].web(on: "b", "c")
        for index in pods.indices { pods[index].traits = [.ipFamily("IPv4"), Self.network] }
        var machine = inSecondWave(pods: pods + [Self.only])
        machine.observe()
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b")])
        machine.pods[0] = .named("new", on: "a") { $0.traits = [.ipFamily("IPv4")] }
        machine.observe()
        machine.handle(.podsChecked([PodReachability(of: machine.pods[0], .reached)]))
        return machine
    }

    @Test func `the control waits for another crash, because the cause of the last one might be over`() {
        var machine = with(Self.crashing("new", on: "a"))
        for (count, delay) in [(1, 0), (2, 10), (3, 20)] {
            machine.pods[0].restarts = count
            machine.observe(after: .seconds(delay))
        }
        machine.observe(after: .seconds(39))
        #expect(FailingPods.failingPod(on: "a", in: machine.run) == nil)
        machine.pods[0].restarts = 4
        machine.observe(after: .seconds(1))
        #expect(FailingPods.failingPod(on: "a", in: machine.run)?.pod.id == .shop("new"))
    }

    @Test func `a Ready pod that lacks what its replicas had fails its node`() {
        var machine = withoutSecondNetwork()
        #expect(machine.observe(after: .seconds(29)).isEmpty)
        let reason =
            "shop/new did not get the annotation k8s.v1.cni.cncf.io/network-status on the uncordoned node, although earlier pods of its workload did"
        #expect(machine.observe(after: .seconds(1)) == [.record(.failed(.verifying, reason))])
    }

    @Test(arguments: ["comes late", "is gone elsewhere too", "new rollout"])
    func `a missing annotation with another cause does not fail the node`(cause: String) {
        var machine = withoutSecondNetwork()
        switch cause {
        case "comes late": machine.pods[0].traits.append(Self.network)
        case "new rollout": machine.pods[0].owner?.name = "web-2"
        default: machine.pods[1].traits.removeLast()
        }
        machine.observe(after: .seconds(20))
        machine.observe(after: .seconds(120))
        #expect(FailingPods.failingPod(on: "a", in: machine.run) == nil)
    }

    @Test(arguments: [(500, 200, true), (404, 200, true), (500, 500, false), (429, 200, false), (302, 200, false)])
    func `an HTTP error counts only if a replica still gives the usual answer`(status: Int, control: Int, fails: Bool) {
        var machine = with(.named("new", on: "a"))
        var baseline = RunBaseline()
        baseline.httpStatuses = [StateMachineHarness.web: [80: 200]]
        machine.replay([.baselineRecorded(baseline: baseline)])
        let (pod, run) = (machine.pods[0], machine.run)
        let answers = [status, control].map {
            PortAnswer(port: 80, .open, status: $0, from: "c", hasReadinessProbe: true)
        }
        let result = PodReachVerdict.portWithNewError(among: [answers[0]], of: pod, in: run).map {
            PodReachVerdict.result(ofError: $0, of: pod, control: [answers[1]], in: run)
        }
        #expect((result ?? .reached != .reached) == fails)
    }

    @Test func `tasks that end again and again fail their node`() {
        var machine = with(.named("task-1", on: "a", ready: false))
        for number in 2...4 {
            #expect(machine.observe(after: .seconds(5)).isEmpty)
            machine.pods[0] = .named("task-\(number)", on: "a", ready: false)
        }
        let reason = "shop/task-3 has exited 3 times on the node since the uncordon"
        #expect(machine.observe(after: .seconds(5)) == [.record(.failed(.verifying, reason))])
    }

    @Test(arguments: ["crashes elsewhere", "new rollout", "database is down"])
    func `a crash with another cause does not fail the node`(cause: String) {
        var machine = with(Self.crashing("new", on: "a"))
        switch cause {
        case "crashes elsewhere": machine.pods[1] = Self.crashing("q", on: "c")
        case "new rollout": machine.pods[0].owner?.name = "web-2"
        default: machine.pods[2].ready = false
        }
        machine.observe()
        machine.observe(after: .seconds(120))
        #expect(FailingPods.failingPod(on: "a", in: machine.run) == nil)
    }

    @Test func `the excuse of a crash elsewhere is logged, and ends with that crash`() {
        var machine = with(Self.crashing("new", on: "a"))
        machine.pods[1] = Self.crashing("q", on: "c")
        let excuse =
            "shop/new is failing on a, but \(StateMachineHarness.web) is also failing on c, which this run has not touched"
        #expect(machine.observe().contains(.record(.failureExcused(reason: "\(excuse)"))))
        machine.pods[1] = .named("q", on: "c")
        machine.observe(after: .seconds(2))
        machine.observe(after: .seconds(61))
        #expect(FailingPods.failingPod(on: "a", in: machine.run) == nil)
        machine.observe(after: .seconds(1))
        #expect(FailingPods.failingPod(on: "a", in: machine.run)?.pod.id == .shop("new"))
    }

    @Test(arguments: [true, false])
    func `a pod that restarts again and again fails its node, unless it does so elsewhere too`(isElsewhere: Bool) {
        var machine = with(.named("new", on: "a"))
        machine.observe()
        for count in 1...3 {
            #expect(FailingPods.failingPod(on: "a", in: machine.run) == nil)
            if isElsewhere { machine.handle(.clusterChanged(.pod(.named("q", on: "c") { $0.restarts = count }))) }
            let effects = machine.handle(
                .clusterChanged(.pod(.named("new", on: "a") { $0.restarts = count })),
                after: .seconds(20)
            )
            let restart = RunEvent.podRestarted(node: "a", pod: .shop("new"), uid: "new", count: count)
            #expect(effects.contains(.record(restart)))
            machine.record(restart)
        }
        #expect((FailingPods.failingPod(on: "a", in: machine.run) == nil) == isElsewhere)
    }

    @Test func `the healthy pods leave a failed node when the failed workload runs elsewhere`() {
        var machine = isolated()
        machine.pods[0] = .named("newer", on: "b", ready: false)
        #expect(machine.observe().isEmpty)
        machine.pods[0].ready = true
        #expect(machine.observe() == [.record(.failed(.verifying, "crash"))])
        #expect(machine.record(.failed(.verifying, "crash")) == [.eviction(of: "only")])
    }

    @Test(arguments: [true, false])
    func `after a control that passes, a replica is tried on the suspect once more`(works: Bool) {
        var machine = isolated(seesCrash: true)
        machine.pods[0] = .named("newer", on: "b")
        #expect(machine.observe() == [.uncordon(node: "a")])
        machine.replay([.uncordoned(node: "a")])
        #expect(machine.observe() == [.eviction(of: "q", from: "c")])
        machine.replay([.evicted("q", from: "c"), .gone("q", from: "c")])
        machine.pods[1] = Self.crashing("again", on: "a")
        #expect(machine.observe() == [.cordon(node: "a")])
        machine.replay([.cordoned(node: "a")])
        if works { machine.pods[1] = .named("again", on: "a") }
        let cleared = RunEvent.nodeCleared(
            node: "a",
            reason: "a new pod of \(StateMachineHarness.web) now works on this node"
        )
        let verdict = works ? cleared : .failed(.verifying, "crash")
        #expect(machine.observe(after: .seconds(works ? 5 : 150)) == [.record(verdict)])
    }

    @Test(arguments: [true, false])
    func `a single pod that cannot be reached blames its node only if its replacement is reached`(isReached: Bool) {
        var machine = afterFirstNode(pods: [.named("p", on: "a")])
        machine.workloads[0].replicas = 1
        machine.replay([.podFailed(node: "a", pod: .shop("p"), workloads: [StateMachineHarness.web])])
        machine.replay([.nodeSuspected(node: "a", reason: "lost"), .cordoned(node: "a"), .evicted("p"), .gone("p")])
        machine.pods = [.named("new", on: "b")]
        #expect(machine.observe().isEmpty)
        let answer = PodReachability(of: machine.pods[0], isReached ? .reached : Self.lost)
        let effects = machine.handle(.podsChecked([answer]), after: .seconds(15))
        let reason = "new pods of \(StateMachineHarness.web) also fail on b, which this run has not touched"
        let verdict = isReached ? RunEvent.failed(.verifying, "lost") : .nodeCleared(node: "a", reason: "\(reason)")
        #expect(effects == [.record(verdict)])
    }

    @Test func `a workload that also fails without maintenance is the cause, and the run waits for it`() {
        var machine = isolated()
        machine.pods[0] = Self.crashing("newer", on: "b")
        let reason =
            "new pods of \(StateMachineHarness.web) also fail on b, which this run has not touched"
        #expect(machine.observe() == [.record(.nodeCleared(node: "a", reason: "\(reason)"))])
        #expect(machine.record(.nodeCleared(node: "a", reason: "\(reason)")) == [.runProbePod(node: "a")])
        #expect(
            machine.record(.podStarted(node: "a", pod: nil), .verified(node: "a")) == [
                .validateWave(wave: 2), .uncordon(node: "a"),
            ]
        )
        machine.record(.uncordoned(node: "a"))
        #expect(machine.run.stopReason == nil && machine.run.nodes["a"]?.hasFailed == false)
    }

    @Test func `a cleared canary returns to service while the run waits for the workload`() {
        var machine = afterFirstNode(pods: .web(on: "b", "c")) {
            ($0.waves[0].isCanary, $0.soak) = (true, .seconds(30))
        }
        machine.replay([.evicted("p", from: "b"), .gone("p", from: "b")])
        machine.replay([.podFailed(node: "a", pod: .shop("new"), workloads: [StateMachineHarness.web])])
        machine.replay([.nodeSuspected(node: "a", reason: "crash"), .cordoned(node: "a")])
        machine.replay([.nodeCleared(node: "a", reason: "the workload")])
        machine.pods[0] = Self.crashing("newer", on: "b")
        #expect(machine.observe() == [.runProbePod(node: "a")])
        #expect(machine.record(.podStarted(node: "a", pod: nil), .verified(node: "a")) == [.uncordon(node: "a")])
        #expect(machine.record(.uncordoned(node: "a")).isEmpty)
    }

    @Test func `a pause during the control still holds when the node is cleared`() {
        var machine = isolated()
        machine.replay([.interrupted, .nodeCleared(node: "a", reason: "the workload")])
        #expect(machine.run.stopReason == "interrupted")
    }

    @Test func `an abort keeps a node cordoned on which a pod has failed`() {
        var machine = isolated()
        let reason = "a pod of \(StateMachineHarness.web) failed on the node"
        #expect(machine.record(.aborting(by: "kim")) == [.record(.leftCordoned(node: "a", reason: "\(reason)"))])
    }
}
