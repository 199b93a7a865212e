import BackendAPI
import ClusterModel
import Rollout
import Synchronization
import Testing

/// After a reboot, the probe pod is created before the node is Ready.
struct EarlyProbePodTests {
    /// The test chooses what happens to the first pod. Every later pod starts at once.
    private final class FakeProbePods: ProbePodAPI {
        let calls = Mutex<[String]>([])
        /// Nil if the first pod is refused.
        private let firstStatus: ProbePodStatus?

        init(firstStatus: ProbePodStatus?) { self.firstStatus = firstStatus }

        func createProbePod(on node: String, sandboxImage: String?) -> ProbePodCreationResult {
            let name = calls.withLock { calls in
                let name = calls.isEmpty ? "early" : "late"
                calls.append("create \(name)")
                return name
            }
            if name == "early", firstStatus == nil { return .refused(reason: "a webhook is down") }
            return .created(PodID(namespace: "evenkeel-probe", name: name))
        }

        func status(ofProbePod pod: PodID, explain: Bool) -> ProbePodStatus {
            pod.name == "early" ? firstStatus ?? .started : .started
        }

        func kubeletWarning(about pod: PodID, uid: String) -> String? { nil }

        func deleteProbePod(_ pod: PodID) { calls.withLock { $0.append("delete \(pod.name)") } }
    }

    private func simulation(with probePods: FakeProbePods) -> RunSimulation {
        var simulation = RunSimulation(seed: 1, workers: 1, apps: 0)
        simulation.outline.podCheck = PodStartCheckOptions(notReadyDelay: .seconds(60))
        simulation.probePods = probePods
        return simulation
    }

    @Test(arguments: [
        (ProbePodStatus?.some(.started), ["create early", "delete early"]),
        (.waiting(reason: "no network"), ["create early", "delete early", "create late", "delete late"]),
        (.removed(reason: "rejected"), ["create early", "delete early", "create late", "delete late"]),
        (nil, ["create early", "create late", "delete late"]),
    ])
    func `only an early pod that has started counts, and any other is replaced`(
        firstStatus: ProbePodStatus?,
        calls: [String]
    ) throws {
        let probePods = FakeProbePods(firstStatus: firstStatus)
        let simulation = try simulation(with: probePods).finish()
        #expect(probePods.calls.withLock { $0 } == calls)
        #expect(simulation.events.contains(.podStarted(node: simulation.waves[0][0], pod: nil)))
    }

    @Test func `the early pod of a node that does not come back is deleted, and proves nothing`() throws {
        let probePods = FakeProbePods(firstStatus: .started)
        let simulation = simulation(with: probePods)
        simulation.change { $0.faults.neverReady = 100 }
        #expect(try simulation.runProcess()?.whyHalted != nil)
        #expect(probePods.calls.withLock { $0 } == ["create early", "delete early"])
        #expect(!simulation.events.contains(.podStarted(node: simulation.waves[0][0], pod: nil)))
    }
}
