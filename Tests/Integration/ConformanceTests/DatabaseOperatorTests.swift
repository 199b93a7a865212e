import Foundation
import Testing

extension Conformance {
    /// Simulates a database operator. Its PDB blocks the eviction of the primary, and it switches over once the node is
    /// cordoned.
    @Suite(.resetsLab) struct DatabaseOperatorTests {
        private static let namespace = "random-operator"
        private static let pods = "/api/v1/namespaces/\(namespace)/pods"
        private static let role = "cnpg.io/instanceRole"

        @Test func `a primary is evicted only after the switchover, and its PDB is never bypassed`() async throws {
            let lab = try LabCluster.required()
            try await create(on: lab)
            let primary = try await lab.request("GET", "\(Self.pods)/pg-0")
            let node = try #require(primary.object("spec").string("nodeName"))
            try await TestTempFolder.with { scratch in
                let options = [
                    "--kubeconfig", lab.kubeconfig("admin"), "--timeout", "2m", "--state-dir", scratch.path("state"),
                ]
                async let drain = EvenkeelExecutable().run(["drain", node] + options)
                try await lab.until("\(node) is cordoned") { lab in
                    let object = try await lab.request("GET", "/api/v1/nodes/\(node)")
                    return object.object("spec").flag("unschedulable") ? [] : [node]
                }
                let still = try await lab.request("GET", "\(Self.pods)/pg-0").object("metadata")
                #expect(still.string("uid") == primary.object("metadata").string("uid"))
                #expect(!still.has("deletionTimestamp"))
                try await assignRoles(["pg-0": "replica", "pg-1": "primary"], on: lab)
                let result = try await drain
                #expect(result.status == 0, "\(result.errors)")
            }
            let successor = try await lab.request("GET", "\(Self.pods)/pg-0")
            #expect(successor.object("spec").string("nodeName") != node)
        }

        private func assignRoles(_ roles: [String: String], on lab: LabCluster) async throws {
            for (pod, role) in roles.sorted(by: { $0.key < $1.key }) {
                let labels = JSONObject(["metadata": ["labels": [Self.role: role]]])
                try await lab.patch("\(Self.pods)/\(pod)", labels.text)
            }
        }

        private func create(on lab: LabCluster) async throws {
            try await lab.create("/api/v1/namespaces", JSONObject(["metadata": ["name": Self.namespace]]).text)
            let labels = ["app": "pg", "cnpg.io/cluster": "pg"]
            let pod: [String: Any] = [
                "terminationGracePeriodSeconds": 1, "automountServiceAccountToken": false,
                "containers": [["name": "main", "image": "lab.invalid/pg:1"]],
            ]
            let spec: [String: Any] = [
                "replicas": 2, "serviceName": "pg", "podManagementPolicy": "Parallel",
                "selector": ["matchLabels": labels], "template": ["metadata": ["labels": labels], "spec": pod],
            ]
            let database = JSONObject(["metadata": ["name": "pg"], "spec": spec])
            try await lab.create("/apis/apps/v1/namespaces/\(Self.namespace)/statefulsets", database.text)
            try await lab.until("the database runs") { lab in
                let sets = "/apis/apps/v1/namespaces/\(Self.namespace)/statefulsets/pg"
                return try await lab.request("GET", sets).object("status").integer("readyReplicas") == 2 ? [] : ["pg"]
            }
            try await assignRoles(["pg-0": "primary", "pg-1": "replica"], on: lab)
            let selector = ["matchLabels": ["cnpg.io/cluster": "pg", Self.role: "primary"]]
            let budget = JSONObject([
                "metadata": ["name": "pg-primary"], "spec": ["minAvailable": 1, "selector": selector],
            ])
            try await lab.create(
                lab.budgets(in: Self.namespace),
                budget.text
            )
        }
    }
}
