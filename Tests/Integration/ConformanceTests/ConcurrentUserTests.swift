import Foundation
import Testing

extension Conformance {
    /// Colleagues who work on the same cluster while a campaign is on its way.
    @Suite(.resetsLab) struct ConcurrentUserTests {
        /// Each has another one of its zone and pool, so that its pods find a place whoever else is gone.
        private static let nodes = ["node-4", "node-5", "node-6"]

        @Test func `a pending node that another user cordons is skipped, reported and stays cordoned`() async throws {
            let lab = try LabCluster.required()
            try await TestTempFolder.with { scratch in
                let run = try await KillableRun(lab, Self.nodes, scratch)
                async let process = run.begin(state: "a") { _ in false }
                let theirs = try await laterNode(lab)
                try await lab.cordon(theirs, true)
                let end = try await process
                #expect(end.status == 0, "\(end.errors)")
                #expect(end.errors.contains("\(theirs): skipped: was cordoned by somebody else"), "\(end.errors)")
                #expect(try await lab.cordonedNodes() == [theirs])
            }
        }

        @Test func `a pending node that another user deletes is skipped and reported, and the others finish`()
            async throws
        {
            let lab = try LabCluster.required()
            // Without the node, four pods that bear no other beside them would need all that are left, and none could go.
            let apart = "/apis/apps/v1/namespaces/rules/deployments/apart/scale"
            try await lab.patch(apart, #"{"spec":{"replicas":3}}"#)
            try await TestTempFolder.with { scratch in
                let run = try await KillableRun(lab, Self.nodes, scratch, width: 1)
                async let process = run.begin(state: "a") { _ in false }
                let theirs = try await laterNode(lab)
                try await lab.remove("/api/v1/nodes/\(theirs)")
                let end = try await process
                try await lab.registerMissingNodes()
                #expect(end.status == 0, "\(end.errors)")
                #expect(end.errors.contains("\(theirs): skipped: is no longer in the cluster"), "\(end.errors)")
                try await run.expectDoneOnce(but: [theirs])
            }
            try await lab.patch(apart, #"{"spec":{"replicas":4}}"#)
        }

        /// One that has not left service when the first one has.
        private func laterNode(_ lab: LabCluster) async throws -> String {
            var cordoned: [String] = []
            try await lab.until("the campaign has begun") { lab in
                cordoned = try await lab.cordonedNodes()
                return cordoned.isEmpty ? ["a cordon"] : []
            }
            return try #require(Self.nodes.last { !cordoned.contains($0) })
        }
    }
}
