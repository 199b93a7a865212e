import BackendAPI
import ClusterModel
import Rollout
import Synchronization
import Testing

/// Tests that the next node starts only when the owners of data are as healthy as before the run.
struct OwnerHealthRunTests {
    /// Shows one Longhorn volume. Its robustness is the next of the scripted values, and the last value stays.
    private final class ScriptedVolume: OwnerHealthAPI {
        let values: Mutex<[String]>

        init(_ values: String...) { self.values = Mutex(values) }

        func healthRows(ofKind kind: String, apiVersion: String) throws -> [OwnerHealthRow] {
            let value = values.withLock { $0.count > 1 ? $0.removeFirst() : $0[0] }
            if value == "503" { throw ClusterAPIError.unreachable("503") }
            let cell = HealthCell(object: "Volume longhorn/data", column: "Robustness", value: value)
            return [OwnerHealthRow(id: PodID(namespace: "longhorn", name: "data"), cells: [cell].compactMap(\.self))]
        }
    }

    /// A cluster in which every node stores Longhorn's volumes.
    private struct LonghornCluster: ClusterMaintenanceAPI {
        let base: any ClusterMaintenanceAPI
        let ownerHealth: (any OwnerHealthAPI)?

        func observe() -> AsyncThrowingStream<ClusterWatchEvent, any Error> {
            let events = base.observe()
            // This stream needs no task of its own, which would run outside of the virtual time.
            return AsyncThrowingStream(unfolding: {
                var iterator = events.makeAsyncIterator()
                let event = try await iterator.next()
                guard case .snapshot(var cluster)? = event else { return event }
                for node in cluster.nodes { cluster.apply(.volumeLimits(node: node.name, [Volume.longhorn: .max])) }
                return ClusterWatchEvent.snapshot(cluster)
            })
        }

        func snapshot() async throws -> Cluster { try await base.snapshot() }
        func cordon(node: String, owner: String) async throws -> CordonOutcome {
            try await base.cordon(node: node, owner: owner)
        }
        func uncordon(node: String, owner: String) async throws -> UncordonOutcome {
            try await base.uncordon(node: node, owner: owner)
        }
        func evict(pod: PodID, uid: String) async throws -> EvictionOutcome { try await base.evict(pod: pod, uid: uid) }
        func delete(pod: PodID, uid: String) async throws -> EvictionOutcome {
            try await base.delete(pod: pod, uid: uid)
        }
        func acquireLease(holder: String, duration: Duration) async throws -> LeaseAcquisitionResult {
            try await base.acquireLease(holder: holder, duration: duration)
        }
        func releaseLease(holder: String) async throws { try await base.releaseLease(holder: holder) }
    }

    private func makeSimulation(_ volume: ScriptedVolume) -> RunSimulation {
        var simulation = RunSimulation(seed: 2, workers: 2, apps: 2)
        simulation.outline.steers = false
        simulation.outline.pace = .wave
        simulation.outline.timeouts.recover = .seconds(60)
        simulation.wrapControl = { LonghornCluster(base: $0, ownerHealth: volume) }
        return simulation
    }

    @Test(arguments: ["degraded", "503"])
    func `the second node waits for the health, also after a resume`(value: String) throws {
        let volume = ScriptedVolume("healthy", value)
        let simulation = makeSimulation(volume)
        let reason =
            value == "503"
            ? "the health query for Volume of longhorn.io/v1beta2 failed"
            : "shows ROBUSTNESS \u{201C}degraded\u{201D}"
        for _ in 1...2 {
            #expect(try simulation.runProcess()?.whyHalted?.contains(reason) == true)
            #expect(simulation.events.count(where: \.isCordon) == 1)
        }
        volume.values.withLock { $0 = ["healthy"] }
        #expect(try simulation.runProcess() == .finished)
        #expect(simulation.events.count(where: \.isCordon) == 2)
    }

    @Test func `a volume that was degraded before the run delays no node`() throws {
        #expect(try makeSimulation(ScriptedVolume("degraded")).runProcess() == .finished)
    }

    @Test func `no node goes for good while a volume is degraded, even if it was so before the run`() throws {
        var simulation = makeSimulation(ScriptedVolume("degraded"))
        simulation.outline.returnsNodes = false
        #expect(try simulation.runProcess()?.whyHalted?.contains("would lose the data replicas it holds") == true)
        #expect(simulation.events.count(where: \.isCordon) == 0)
    }

    @Test func `a run ends only when the volume is healthy after the last node`() throws {
        let volume = ScriptedVolume("healthy", "healthy", "degraded")
        let simulation = makeSimulation(volume)
        #expect(try simulation.runProcess()?.whyHalted?.contains("\u{201C}degraded\u{201D}, but was healthy") == true)
        #expect(simulation.events.count(where: \.isCordon) == 2)
        volume.values.withLock { $0 = ["healthy"] }
        #expect(try simulation.runProcess() == .finished)
    }

    @Test func `a volume that has recovered during the run must not be degraded again`() throws {
        let simulation = makeSimulation(ScriptedVolume("degraded", "healthy", "degraded"))
        #expect(try simulation.runProcess()?.whyHalted?.contains("\u{201C}degraded\u{201D}") == true)
    }
}
