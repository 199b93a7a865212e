import Foundation
import Testing

extension Conformance {
    /// Tests a run that ends by moving pods from full nodes to emptier nodes.
    @Suite(.resetsLab) struct RebalancingTests {
        private static let namespace = "random-uneven"

        @Test func `after the last node, pods move to emptier nodes without violating a PDB`() async throws {
            let lab = try LabCluster.required()
            try await crowd(["node-5", "node-6"], on: lab)
            try await TestTempFolder.with { scratch in
                let run = try await KillableRun(lab, ["node-7"], scratch, options: ["--rebalance"])
                let before = try await maxPodsPerNode(on: lab)
                let seen = try await IndependentClusterObserver.watching(lab) { observer in
                    let process = try await run.begin(state: "state") { _ in false }
                    try #require(process.status == 0, "\(process.errors)")
                    try await observer.waitUntilWorkloadsReady()
                }
                let after = try await maxPodsPerNode(on: lab)
                #expect(seen.violations.isEmpty)
                #expect(before == 6 && after < before, "\(before), then \(after)")
                let report = try await run.report(state: "state").object("rebalance")
                #expect(report.integer("pods") ?? 0 > 0, "\(report.text)")
                try await run.expectDoneOnce()
            }
        }

        /// Returns the highest number of test pods on a single node.
        private func maxPodsPerNode(on lab: LabCluster) async throws -> Int {
            let pods = try await lab.request("GET", "/api/v1/namespaces/\(Self.namespace)/pods").objects("items")
            return Dictionary(grouping: pods) { $0.object("spec").string("nodeName") }.values.map(\.count).max() ?? 0
        }

        /// Creates a Deployment whose pods all run on these nodes and use most of their CPU.
        private func crowd(_ full: [String], on lab: LabCluster) async throws {
            let others = lab.nodes.filter { !full.contains($0) }
            for node in others { try await lab.cordon(node, true) }
            try await lab.create("/api/v1/namespaces", #"{"metadata":{"name":"\#(Self.namespace)"}}"#)
            let allocatable = try await lab.request("GET", "/api/v1/nodes/\(full[0])").object("status").object(
                "allocatable"
            )
            let cores = try #require(allocatable.string("cpu").flatMap { Int($0) })
            let labels = #"{"app":"uneven"}"#
            let deployment = """
                {"metadata":{"name":"uneven"},"spec":{"replicas":12,"selector":{"matchLabels":\(labels)},\
                "template":{"metadata":{"labels":\(labels)},"spec":{"terminationGracePeriodSeconds":1,\
                "automountServiceAccountToken":false,"containers":[{"name":"main","image":"lab.invalid/app:1",\
                "resources":{"requests":{"cpu":"\(cores * 110)m"}}}]}}}}
                """
            try await lab.create("/apis/apps/v1/namespaces/\(Self.namespace)/deployments", deployment)
            try await lab.until("the nodes are crowded") { try await $0.missing().filter { $0.contains("uneven") } }
            for node in others { try await lab.cordon(node, false) }
        }
    }
}
