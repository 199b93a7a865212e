import ClusterModel
import PlanModel
import Rollout
import Testing

/// Tests what a run does when a new pod cannot start.
struct StuckPodTests {
    private static let image = ContainerImage("hub.example/web:1")
    private static let backOff = PodStartProblem(code: "ImagePullBackOff", message: "not found", image: image.name)

    private static func serving(_ name: String, on node: String) -> Pod {
        .named(name, on: node) { $0.images = [image] }
    }

    private static func stuck(on node: String?, _ problem: PodStartProblem = backOff) -> Pod {
        .named("new", on: node, ready: false) { ($0.phase, $0.images, $0.startProblem) = (.pending, [image], problem) }
    }

    private static func failures(_ effects: [RunEffect]) -> [String] {
        effects.compactMap { if case .record(.nodeFailed(_, .draining, let reason)) = $0 { "\(reason)" } else { nil } }
    }

    @Test func `the last healthy pod stays while its sibling cannot pull, although no budget protects it`() {
        var machine = StateMachineHarness(pods: [Self.serving("p", on: "a"), Self.stuck(on: "b")]) {
            $0.defaultBudget = nil
        }.begun()
        #expect(!machine.record(.cordoned(node: "a")).contains(.eviction(of: "p")))
        #expect(
            machine.run.waitDescription(of: "a")?.reason.description.contains("ImagePullBackOff: not found")
                == true
        )
        machine.pods[1].startProblem = nil
        #expect(machine.observe().contains(.eviction(of: "p")))
    }

    @Test func `a start-first move whose new pod cannot pull fails after 90 seconds`() {
        var old = Self.serving("p", on: "a")
        old.startsFirst = true
        var machine = StateMachineHarness(pods: [old]).begun([.cordoned(node: "a"), .evicted("p")])
        machine.pods.append(Self.stuck(on: "b"))
        #expect(Self.failures(machine.observe(after: .seconds(89))).isEmpty)
        let reason =
            "the drain timed out; eviction of shop/p is deferred, because shop/new cannot pull its image on b: ImagePullBackOff: not found"
        #expect(Self.failures(machine.observe(after: .seconds(2))) == [reason])
    }

    @Test(arguments: [true, false])
    func `a waiver keeps the pod on a node that returns`(returns: Bool) {
        var machine = StateMachineHarness(pods: [Self.serving("p", on: "a")]) {
            ($0.waivers, $0.returnsNodes) = ([.agreed(.imageUnavailable, "shop/web")], returns)
        }.begun { $0.workloads[0].replicas = 1 }
        #expect(machine.record(.cordoned(node: "a")) == [returns ? .record(.drained(node: "a")) : .eviction(of: "p")])
    }

    /// A run in which the only pod has left `a`, and `a` is back.
    private func afterMove(to successor: Pod) -> StateMachineHarness {
        var machine = StateMachineHarness([["a"], ["c"]], pods: [Self.serving("p", on: "a")]) { $0.pace = .eager }
        machine.workloads[0].replicas = 1
        machine.nodes[0].images = [Self.image.name]
        machine = machine.begun([.cordoned(node: "a"), .evicted("p")])
        machine.pods = [successor]
        machine.observe()
        machine.record(.gone("p"), .drained(node: "a"), .patched(), .verified(node: "a"), .uncordoned(node: "a"))
        machine.handle(.noEarlyStart)
        return machine
    }

    @Test func `no further node starts while the only pod of a workload is stuck`() {
        var machine = afterMove(to: Self.stuck(on: "b"))
        #expect(machine.observe(after: .seconds(100)).earlyStartCandidates.isEmpty)
        machine.pods[0] = Self.serving("new", on: "b")
        #expect(machine.observe(after: .seconds(1)).contains(.record(.waveFinished(wave: 1))))
    }

    @Test(arguments: [
        (
            stuck(on: "b"),
            "shop/new cannot start on b: ImagePullBackOff: not found; copy image hub.example/web:1 to b; "
                + "alternatively, cordon the nodes that lack it and, once a can take the pod, run "
                + "`kubectl -n shop delete pod new`"
        ),
        (
            stuck(on: nil, PodStartProblem(code: "Unschedulable", message: "Insufficient cpu")),
            "shop/new cannot be scheduled: Unschedulable: Insufficient cpu; to fix this, free up capacity or uncordon a node that has room for the pod"
        ),
        (
            stuck(on: "b", PodStartProblem(code: "CrashLoopBackOff")),
            "shop/new cannot start on b: CrashLoopBackOff; check `kubectl -n shop logs new --previous`"
        ),
    ])
    func `the wait and the halt name a stuck pod with its reason and the way out`(pod: Pod, explanation: String) {
        var machine = afterMove(to: pod)
        let text = "Deployment shop/web has too few healthy pods (0 of 1): \(explanation)"
        #expect(machine.run.waitDescription(of: "a")?.reason.description == text)
        #expect(machine.observe(after: .seconds(901)).contains(.halt("after wave 1, \(text)")))
    }
}
