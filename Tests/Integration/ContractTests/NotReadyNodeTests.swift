import Simulation
import Testing

extension Contract {
    /// Tests the taints of a node whose kubelet reports that it is not ready.
    struct NotReadyNodeTests {
        @Test func `a node that is not ready gets a NoSchedule taint and then a NoExecute taint`()
            async throws
        {
            try await onNode({ ManifestBuilder.node($0, unschedulable: true) }) { server, path, made in
                let own = "/api/v1/nodes?fieldSelector=metadata.name%3D\(made.name)"
                func effects(_ nodes: [FakeAPIJSONValue]) -> Set<String> {
                    let taints = nodes.first?["spec", "taints"]?.array ?? []
                    let own = taints.filter { $0["key"] == "node.kubernetes.io/not-ready" }
                    return Set(own.compactMap { $0["effect"]?.string })
                }
                func report(_ status: String) async throws {
                    let condition: FakeAPIJSONValue = [
                        "type": "Ready", "status": .string(status), "reason": "KubeletNotReady",
                    ]
                    let answer = try await server.patch(path + "/status", ["status": ["conditions": [condition]]])
                    try #require(answer.status == 200, "\(answer.text)")
                }
                try await server.until("the node at rest", own) {
                    $0.first?.taints == ["node.kubernetes.io/unschedulable"]
                }
                try await report("False")
                try await server.until("new pods to be kept out", own) { effects($0).contains("NoSchedule") }
                try await server.until("pods to be driven off", own) { effects($0).contains("NoExecute") }
                try await report("True")
                try await server.until("the taints to go", own) { effects($0).isEmpty }
            }
        }
    }
}
