import ClusterModel
import Config
import Execution
import Scheduler
import Simulation
import Support
import Synchronization
import Testing

/// Tests the unattended handling of dead machines, in virtual time.
struct DeadMachineControllerTests {
    private final class FakeDeadMachineEnvironment: DeadMachineRemediationActions, WallClock {
        struct State {
            var cluster: FakeKubernetes
            var freed: [String] = []
            var notifications: [String] = []
            var record: String?
            var isHookDown = false
            /// True to simulate that the process dies while it frees a node.
            var dies = false
        }

        let state: Mutex<State>
        /// The machines that are powered on, whether their kubelets report or not.
        let running: Set<String>

        init(_ cluster: FakeKubernetes, running: Set<String> = []) {
            state = Mutex(State(cluster: cluster))
            self.running = running
        }

        var freed: [String] { state.withLock { $0.freed } }
        var notifications: [String] { state.withLock { $0.notifications } }
        var now: Instant { state.withLock { $0.cluster.now } }
        func sleep(until deadline: Instant) async throws { state.withLock { $0.cluster.advance(to: deadline) } }
        func loadRecord() -> String? { state.withLock { $0.record } }
        func save(record: String) { state.withLock { $0.record = record } }
        func hooks(for event: String) -> [String] { event == "blocked" ? ["pager"] : [] }
        func log(_ text: String) {}

        func deliver(_ notice: PendingHookNotification, to hook: String) -> Bool {
            state.withLock { state in
                if !state.isHookDown { state.notifications.append(notice.text) }
                return !state.isHookDown
            }
        }

        func hold(_ node: String, _ text: String) {
            let patch: FakeAPIJSONValue = [
                "metadata": ["annotations": [KeepNodeInServiceAnnotation.annotation: .string(text)]]
            ]
            state.withLock { _ = $0.cluster.send("PATCH", "/api/v1/nodes/\(node)", patch) }
        }

        func removePods(node: String, offCheck: String) async throws -> String {
            if running.contains(node) { throw UserError("\(node): is not proven off by `\(offCheck)`") }
            state.withLock { state in
                state.freed.append(node)
                for pod in state.cluster.directSnapshot().pods where pod.node == node {
                    let path = "/api/v1/namespaces/\(pod.id.namespace)/pods/\(pod.id.name)"
                    state.cluster.send("DELETE", path + "?gracePeriodSeconds=0")
                }
            }
            if state.withLock({ $0.dies }) { throw CancellationError() }
            return "\(node) is off"
        }

        /// Makes the `dead` nodes unreachable, and runs the controller every 30 seconds for `duration`.
        func simulate(perDay: Int = 1, dead: [String] = [], lock: String? = nil, for duration: Duration) async throws {
            var limits = DeadMachineSettings(powerOffCheck: "is-off")
            limits.maxNodesPerDay = perDay
            for node in dead { state.withLock { $0.cluster.setReachable(node: node, false) } }
            let end = now + duration
            while now < end {
                // Use a new controller for each check, as after a process restart.
                var machines = DeadMachineController(limits, self, time: self)
                try await machines.reconcile(at: state.withLock { $0.cluster.directSnapshot() }, lockHolder: lock)
                try await sleep(until: now + .seconds(30))
            }
        }
    }

    private static func cluster() -> FakeKubernetes {
        var cluster = FakeKubernetes.fiveNodeCluster(with: [.deployment("shop", "web", replicas: 10)])
        // Advance until each kubelet has reported once.
        cluster.advance(to: cluster.now + .seconds(600))
        return cluster
    }

    @Test func `the pods of a dead machine are freed after ten minutes, for one machine per day`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster())
        try await site.simulate(dead: ["n4", "n5"], for: .seconds(300))
        #expect(site.freed.isEmpty, "they may come back")
        try await site.simulate(for: .seconds(3600))
        #expect(site.freed == ["n4"])
        #expect(
            site.notifications.count == 2
                && site.notifications.last?.contains("evenkeel drain n5 --powered-off n5") == true
        )
        try await site.simulate(for: .seconds(86_400))
        #expect(site.freed == ["n4", "n5"])
    }

    /// Returns an environment with three Kafka pods, and the nodes of these pods.
    private static func siteWithKafka() throws -> (FakeDeadMachineEnvironment, homes: [String]) {
        var cluster = Self.cluster()
        cluster.create(.statefulSet("data", "kafka", replicas: 3))
        cluster.advanceUntilIdle()
        let homes = cluster.directSnapshot().pods.filter { $0.id.namespace == "data" }.compactMap(\.node)
        try #require(Set(homes).count == 3)
        return (FakeDeadMachineEnvironment(cluster), homes)
    }

    @Test func `a second machine of a quorum is not freed until the first is back`() async throws {
        let (site, homes) = try Self.siteWithKafka()
        try await site.simulate(perDay: 5, dead: Array(homes.prefix(2)), for: .seconds(90_000))
        #expect(site.freed.count == 1)
        #expect(site.notifications.contains { $0.contains("2 of the 3 in StatefulSet data/kafka") })
        site.state.withLock { $0.cluster.setReachable(node: $0.freed[0], true) }
        try await site.simulate(perDay: 5, for: .seconds(600))
        #expect(site.freed.sorted() == homes.prefix(2).sorted())
    }

    @Test func `the time counts from the change of Ready, and not from an old heartbeat`() async throws {
        var cluster = Self.cluster()
        cluster.advance(to: cluster.now + .seconds(280))
        let heartbeat = try #require(cluster.directSnapshot().node("n4")?.heartbeat)
        try #require(cluster.now.since(heartbeat) > .seconds(240))
        let site = FakeDeadMachineEnvironment(cluster)
        try await site.simulate(dead: ["n4"], for: .seconds(600))
        #expect(site.freed.isEmpty)
        try await site.simulate(for: .seconds(120))
        #expect(site.freed == ["n4"])
    }

    @Test func `a hold blocks freeing and causes a notification until it expires`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster())
        site.hold("n4", "\(site.now + .seconds(3600)) month-end run")
        try await site.simulate(dead: ["n4"], for: .seconds(3500))
        #expect(site.freed.isEmpty && site.notifications.count == 1)
        #expect(
            site.notifications.first?.contains(
                "not being force-deleted, because the node has the annotation evenkeel.io/hold"
            )
                == true
        )
        try await site.simulate(for: .seconds(200))
        #expect(site.freed == ["n4"])
    }

    @Test func `a run's lock blocks freeing and causes a notification, even if the hook fails at first`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster())
        site.state.withLock { $0.isHookDown = true }
        try await site.simulate(dead: ["n4"], lock: "run-1", for: .seconds(900))
        site.state.withLock { $0.isHookDown = false }
        try await site.simulate(lock: "run-1", for: .seconds(120))
        #expect(site.freed.isEmpty && site.notifications.count == 1)
        #expect(
            site.notifications.first?.contains("not being force-deleted, because run-1 holds the cluster lock") == true
        )
        try await site.simulate(for: .seconds(30))
        #expect(site.freed == ["n4"])
    }

    @Test func `a node counts against the daily limit even if the process dies while freeing it`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster())
        site.state.withLock { $0.dies = true }
        await #expect(throws: CancellationError.self) {
            try await site.simulate(dead: ["n4", "n5"], for: .seconds(900))
        }
        site.state.withLock { $0.dies = false }
        try await site.simulate(for: .seconds(300))
        #expect(site.freed == ["n4"])
    }

    @Test func `the record of an older release still counts`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster())
        site.save(record: #"{"told":{},"freed":[{"node":"n1","members":{},"at":\#(site.now.milliseconds)}]}"#)
        try await site.simulate(dead: ["n4"], for: .seconds(900))
        #expect(
            site.freed.isEmpty
                && site.notifications.first?.contains("limit of 1 node in 24 hours has been reached") == true
        )
    }

    @Test func `a running machine keeps its pods, and the user is notified once`() async throws {
        let site = FakeDeadMachineEnvironment(Self.cluster(), running: ["n2"])
        try await site.simulate(dead: ["n2"], for: .seconds(3600))
        #expect(site.freed.isEmpty && site.notifications == ["n2: is not proven off by `is-off`"])
    }
}
