import BackendAPI
import ClusterModel
import Rollout
import Testing

@testable import Execution

/// Tests the node conditions that a run sets after each event.
struct MaintenanceConditionsTests {
    /// A run's state together with its node conditions.
    private struct RunWithConditions {
        private let now = Instant(milliseconds: 1_800_000_000_000)
        private var rollout: RunView
        private var signs = MaintenanceNodeConditionTracker(of: "run-1")

        init(past: [RunEvent] = [], leftovers: [String] = [], returns: Bool = true) {
            var outline = RunStateMachineConfiguration([["a"], ["b"]])
            outline.returnsNodes = returns
            outline.expected = ExpectedDurations(maintenance: .seconds(3540), round: .seconds(60))
            rollout = RunView(outline, after: past, at: now)
            var nodes = leftovers.map(Node.small)
            for index in nodes.indices { nodes[index].hasMaintenanceConditions = true }
            signs.begin(with: Cluster(nodes: nodes))
        }

        /// Applies the events, and returns the changed conditions, indexed by node.
        mutating func show(_ events: [RunEvent]) -> [String: [String]] {
            var shown: [String: [String]] = [:]
            for event in events {
                rollout.apply(event, at: now)
                for (node, all) in signs.apply(event, at: now, in: rollout.recorded) {
                    shown[node] = all.map { "\($0.kind): \($0.message)" }
                }
            }
            return shown
        }
    }

    private static let start = RunEvent.sessionStarted(
        by: RunStartOrResumeRecord(user: "ops@a", process: 1, release: "1", plan: "", steps: [])
    )
    private let draining: [RunEvent] = [Self.start, .firstWave, .cordoned(node: "a")]
    private let drained = "drained: all evictable pods have left (run-1)"

    @Test func `each node shows its planned start time, and then its current phase`() {
        var run = RunWithConditions()
        func turn(_ hour: String) -> [String] {
            ["planned: maintenance is expected to start around 2027-01-15T\(hour)Z (run-1)"]
        }
        #expect(run.show([Self.start]) == ["a": turn("08:00"), "b": turn("09:00")])
        #expect(run.show([.firstWave]).isEmpty)
        let leaving = ["inMaintenance: the node is being drained (run-1)", "draining: evicting pods (run-1)"]
        #expect(run.show([.cordoned(node: "a")]) == ["a": leaving])
        #expect(
            run.show([.drained(node: "a")]) == ["a": ["inMaintenance: the node is under maintenance (run-1)", drained]]
        )
        #expect(run.show([.patched, .verified(node: "a")]).isEmpty)
        #expect(run.show([.uncordoned(node: "a")])["a"] == [])
    }

    @Test func `a drain names the pod that it waits for, until that pod is evicted`() {
        var run = RunWithConditions()
        let pod = PodID(namespace: "shop", name: "web-1")
        let no = RunEvent.evictionRefused(
            node: "a",
            pod: pod,
            uid: "u",
            reason: "needs 2, has 2",
            retryAt: RunSimulation.start
        )
        #expect(run.show(draining + [no])["a"]?.last == "draining: waiting for shop/web-1: needs 2, has 2 (run-1)")
        #expect(run.show([no]).isEmpty)
        #expect(
            run.show([.evictionAdmitted(node: "a", pod: pod, uid: "u")])["a"]?.last?.contains("evicting pods") == true
        )
    }

    @Test func `a halted run clears its planned conditions, and shows why a node stays cordoned`() {
        var run = RunWithConditions()
        _ = run.show(draining + [.drained(node: "a")])
        let end = run.show([
            .nodeFailed(node: "a", phase: .inMaintenance, reason: "exit status 3"), .halted(reason: "a"),
        ])
        #expect(end["b"] == [])
        #expect(end["a"]?.first == "inMaintenance: the node stays cordoned: exit status 3 (run-1)")
    }

    @Test func `the next process corrects the conditions that a crashed process left`() {
        var run = RunWithConditions(past: draining, leftovers: ["b", "z"])
        let shown = run.show([Self.start, .resumed])
        #expect(shown["a"]?.last?.hasPrefix("draining") == true)
        #expect(shown["b"]?.first?.hasPrefix("planned") == true)
        #expect(shown["z"] == [], "an earlier run had planned it")
    }

    @Test func `a permanently removed node keeps the drained condition`() {
        var run = RunWithConditions(returns: false)
        let shown = run.show(draining + [.drained(node: "a"), .verified(node: "a"), .retired(node: "a")])
        #expect(shown["a"] == [drained])
    }
}
