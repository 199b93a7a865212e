import Simulation
import Testing

extension Contract {
    /// Tests how the disruption controller computes the status of a PDB.
    struct PDBStatusTests {
        struct PDBTestCase: Sendable, CustomTestStringConvertible {
            var rule: String
            var value: FakeAPIJSONValue
            var replicas: Int
            var desired: Int

            var testDescription: String { "\(rule) \(value.text) of \(replicas)" }
        }

        private static func min(_ value: FakeAPIJSONValue, of replicas: Int, _ desired: Int) -> PDBTestCase {
            PDBTestCase(rule: "minAvailable", value: value, replicas: replicas, desired: desired)
        }

        private static func max(_ value: FakeAPIJSONValue, of replicas: Int, _ desired: Int) -> PDBTestCase {
            PDBTestCase(rule: "maxUnavailable", value: value, replicas: replicas, desired: desired)
        }

        static let cases = [
            min(0, of: 2, 0), min(1, of: 1, 1), min(1, of: 2, 1), min(2, of: 3, 2), min(5, of: 3, 5),
            min("0%", of: 2, 0), min("1%", of: 3, 1), min("34%", of: 3, 2), min("50%", of: 3, 2), min("50%", of: 4, 2),
            min("67%", of: 3, 3), min("100%", of: 2, 2), max(0, of: 2, 2), max(1, of: 1, 0), max(1, of: 3, 2),
            max(9, of: 3, 0), max("0%", of: 2, 2), max("1%", of: 3, 2), max("33%", of: 3, 2), max("34%", of: 3, 1),
            max("50%", of: 3, 1), max("50%", of: 4, 2), max("100%", of: 2, 0), min(1, of: 0, 1), max(1, of: 0, 0),
        ]

        @Test(arguments: cases)
        func `the status of a PDB follows from its rule`(budget: PDBTestCase) async throws {
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "poddisruptionbudgets")
                let rule = FakeAPIJSONValue.object(JSONObject([(budget.rule, budget.value)]))
                let made = try await server.create(path, ManifestBuilder.budget(rule))
                #expect(made["metadata", "generation"] == 1)
                #expect(made.counted("disruptionsAllowed") == 0)
                #expect(made.counted("observedGeneration") == nil)
                let workload = ManifestBuilder.workload("deployments", budget.replicas)
                try await server.create(server.path(namespace, "deployments"), workload)
                let counted = try await server.until("\(budget.replicas) healthy pods", path) { budgets in
                    budgets.allSatisfy {
                        $0.isCounted && $0.counted("currentHealthy") == budget.replicas
                            && $0.counted("expectedPods") == budget.replicas
                    }
                }
                #expect(counted.map { $0.counted("desiredHealthy") } == [budget.desired])
                let allowed = Swift.max(0, budget.replicas - budget.desired)
                #expect(counted.map { $0.counted("disruptionsAllowed") } == [allowed])
            }
        }

        @Test(arguments: ["statefulsets", "replicasets", "replicationcontrollers"])
        func `percentages refer to the desired replicas of the workload`(plural: String) async throws {
            try await inNamespace { server, namespace in
                try await server.run(plural, 3, in: namespace)
                try await server.protect(namespace, ["maxUnavailable": "50%"], allows: 2)
            }
        }

        @Test func `a PDB allows a disruption again once the replacement pod is ready`() async throws {
            try await inNamespace { server, namespace in
                let pods = try await server.run("deployments", 3, in: namespace)
                try await server.protect(namespace, ["maxUnavailable": 1], allows: 1)
                #expect(try await server.evict(namespace, pods[0].name).status == 201)
                try await server.until("the replacement", server.path(namespace, "poddisruptionbudgets")) {
                    $0[0].counted("disruptionsAllowed") == 1 && $0[0].counted("currentHealthy") == 3
                        && ($0[0]["status", "disruptedPods"]?.object?.isEmpty ?? true)
                }
            }
        }
    }
}
