import ClusterModel
import Foundation
import Orders
import Playbooks
import Ports
import Practice
import Synchronization
import Testing

/// Machines that die where nobody sits at a keyboard, in virtual time.
struct DeadMachinesTests {
    private final class Site: DeadMachineTool, Timepiece {
        struct State {
            var cluster: PracticeCluster
            var freed: [String] = []
            var told: [String] = []
        }

        let state: Mutex<State>
        /// These machines run, whatever their kubelets do.
        let running: Set<String>

        init(_ cluster: PracticeCluster, running: Set<String> = []) {
            state = Mutex(State(cluster: cluster))
            self.running = running
        }

        var freed: [String] { state.withLock { $0.freed } }
        var told: [String] { state.withLock { $0.told } }
        var now: Instant { state.withLock { $0.cluster.now } }
        func sleep(until deadline: Instant) async throws { state.withLock { $0.cluster.advance(to: deadline) } }
        func tell(_ text: String) async { state.withLock { $0.told.append(text) } }

        func free(node: String, offCheck: String) async throws -> String {
            if running.contains(node) { throw Objection("\(node): is not proven off by `\(offCheck)`") }
            state.withLock { state in
                state.freed.append(node)
                for pod in state.cluster.view().pods where pod.node == node {
                    let path = "/api/v1/namespaces/\(pod.id.namespace)/pods/\(pod.id.name)"
                    state.cluster.send("DELETE", path + "?gracePeriodSeconds=0")
                }
            }
            return "\(node) is off"
        }

        /// Cuts machines off, and looks twice a minute for so long.
        func live(perDay: Int = 1, dead: [String] = [], for duration: Duration) async throws {
            var limits = DeadMachineSettings(offCheck: "is-off")
            limits.perDay = perDay
            for node in dead { state.withLock { $0.cluster.setReachable(node: node, false) } }
            let end = now + duration
            while now < end {
                // Each look could be that of another process.
                var machines = DeadMachines(limits, self, time: self, file: file.path)
                try await machines.look(at: state.withLock { $0.cluster.view() })
                try await sleep(until: now + .seconds(30))
            }
        }

        let file = FileManager.default.temporaryDirectory.appending(path: "\(UUID()).json")
        deinit { try? FileManager.default.removeItem(at: file) }
    }

    private static func cluster() -> PracticeCluster {
        var cluster = PracticeCluster.site(with: [.deployment("shop", "web", replicas: 10)])
        // Each kubelet has reported once.
        cluster.advance(to: cluster.now + .seconds(600))
        return cluster
    }

    @Test func `the pods of a dead machine are freed after ten minutes, of one machine a day`() async throws {
        let site = Site(Self.cluster())
        try await site.live(dead: ["n4", "n5"], for: .seconds(300))
        #expect(site.freed.isEmpty, "they may come back")
        try await site.live(for: .seconds(3600))
        #expect(site.freed == ["n4"])
        #expect(site.told.count == 2 && site.told.last?.contains("evenkeel drain n5 --powered-off n5") == true)
        try await site.live(for: .seconds(86_400))
        #expect(site.freed == ["n4", "n5"])
    }

    @Test func `a majority never moves in one day`() async throws {
        var cluster = Self.cluster()
        cluster.create(.statefulSet("data", "kafka", replicas: 3))
        cluster.settle()
        let homes = cluster.view().pods.filter { $0.id.namespace == "data" }.compactMap(\.node)
        try #require(Set(homes).count == 3)
        let site = Site(cluster)
        try await site.live(perDay: 5, dead: Array(homes.prefix(2)), for: .seconds(3600))
        #expect(site.freed.count == 1)
        #expect(site.told.contains { $0.contains("2 of 3 pods of StatefulSet data/kafka") })
    }

    @Test func `a machine that runs keeps its pods, and a person hears of it once`() async throws {
        let site = Site(Self.cluster(), running: ["n2"])
        try await site.live(dead: ["n2"], for: .seconds(3600))
        #expect(site.freed.isEmpty && site.told == ["n2: is not proven off by `is-off`"])
    }
}
