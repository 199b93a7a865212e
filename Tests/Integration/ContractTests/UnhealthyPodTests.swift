import ClusterModel
import Simulation
import Testing

extension Contract {
    /// Tests the eviction of unready pods under `unhealthyPodEvictionPolicy` (Kubernetes 1.27 and later). No policy
    /// means `IfHealthyBudget`.
    struct UnhealthyPodTests {
        struct UnhealthyPodCase: Sendable, CustomTestStringConvertible {
            var policy: String?
            /// How many of the three pods are ready. The PDB requires two.
            var ready: Int
            /// The expected HTTP status for the eviction of an unready pod.
            var status: Int

            var testDescription: String { "\(policy ?? "no policy"): \(ready) ready of 3, 2 must be" }
        }

        static let cases = [
            UnhealthyPodCase(policy: nil, ready: 2, status: 201), UnhealthyPodCase(policy: nil, ready: 1, status: 429),
            UnhealthyPodCase(policy: "IfHealthyBudget", ready: 2, status: 201),
            UnhealthyPodCase(policy: "IfHealthyBudget", ready: 1, status: 429),
            UnhealthyPodCase(policy: "AlwaysAllow", ready: 2, status: 201),
            UnhealthyPodCase(policy: "AlwaysAllow", ready: 1, status: 201),
        ]

        /// A container that never becomes ready, because nothing listens on port 1. Real kubelets ignore the fake
        /// cluster's annotation.
        private static let containerWithFailingProbe: FakeAPIJSONValue = [
            "name": "main", "image": "registry.example.com/app:1",
            "readinessProbe": ["httpGet": ["host": "127.0.0.1", "port": 1]],
        ]

        @Test(arguments: cases)
        func `the PDB's policy decides whether an unready pod can be evicted`(budget: UnhealthyPodCase) async throws {
            // Older servers silently ignore the field.
            guard try APIServerUnderTest.required().version >= Version(major: 1, minor: 27) else { return }
            try await inNamespace { server, namespace in
                let path = server.path(namespace, "pods")
                for number in 0..<3 {
                    var pod = ManifestBuilder.pod("p\(number)")
                    if number >= budget.ready {
                        pod["metadata", "annotations"] = [FakePodLifecycleAnnotations.readySeconds: "never"]
                        pod["spec", "containers"] = [Self.containerWithFailingProbe]
                    }
                    try await server.create(path, pod)
                }
                try await server.until("three running pods", path) { pods in
                    pods.count { $0["status", "phase"] == "Running" } == 3
                        && pods.count(where: \.isReady) == budget.ready
                }
                var rule: FakeAPIJSONValue = ["minAvailable": 2]
                rule["unhealthyPodEvictionPolicy"] = budget.policy.map { .string($0) }
                try await server.protect(namespace, rule, allows: 0)
                let answer = try await server.evict(namespace, "p2")
                #expect(answer.status == budget.status, "\(answer.text)")
                if budget.status == 429 { #expect(answer.json.causes == ["DisruptionBudget"]) }
            }
        }
    }
}
