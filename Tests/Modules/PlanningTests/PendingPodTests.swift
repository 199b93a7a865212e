import ClusterModel
import Testing

@testable import PlanModel

/// Each node has 4 CPUs. `db` runs on `w-1` with 2 of them, and may run nowhere else.
struct PendingPodTests {
    private func drainedNodes(besidePending change: @escaping (inout Pod) -> Void) -> [String] {
        plan(of: 2, nodes: ["w-1"]) {
            $0[node: "w-1"].labels["pool"] = "db"
            $0.addWorkload("db", on: ["w-1"], cpu: 2000) { $0.nodeSelector = ["pool": "db"] }
            $0.addWorkload("web", on: ["w-2"], cpu: 3500)
            $0.addWorkload("batch", on: ["w-2"], cpu: 3000, change)
            ($0["batch-1"].node, $0["batch-1"].phase, $0["batch-1"].ready) = (nil, .pending, false)
        }.nodes
    }

    @Test func `a pod cannot wait for its node if a Pending pod would take its capacity`() {
        #expect(drainedNodes { _ in }.isEmpty)
    }

    @Test func `a pod waits for its node if the Pending pod comes later, or cannot run there`() {
        #expect(drainedNodes { $0.priority = -1 } == ["w-1"])
        #expect(drainedNodes { $0.nodeSelector = ["pool": "batch"] } == ["w-1"])
        #expect(drainedNodes { $0.requests.cpu = 5000 } == ["w-1"])
    }
}
