import Testing

extension Conformance {
    /// Checks that the observer detects pod changes and PDB violations, because the other tests rely on it.
    struct IndependentClusterObserverTests {
        @Test func `the observer sees the termination of a pod and its replacement`() async throws {
            let lab = try LabCluster.required()
            let seen = try await IndependentClusterObserver.watching(lab) { observer in
                let pods = try await settled(observer, "shop/solo")
                let old = try #require(pods.first)
                try await delete(old, in: lab)
                try await observer.wait("the pod goes and another becomes ready") { seen in
                    seen.lastPods[old.uid] == nil
                        && seen.lastPods.values.contains { $0.workload == "shop/solo" && $0.ready }
                }
            }
            #expect(seen.interruptions.isEmpty)
            #expect(seen.serving("shop/solo", .untilTerminating).contains { $0.count == 0 })
            #expect(seen.time("shop/solo", below: 1, .untilTerminating, until: .now) > .zero)
            #expect(seen.violations.isEmpty)
        }

        @Test func `the observer sees a PDB violated by direct pod deletions`() async throws {
            let lab = try LabCluster.required()
            let seen = try await IndependentClusterObserver.watching(lab) { observer in
                let pods = try await settled(observer, "data/postgres")
                let victims = pods.prefix(2)
                try #require(victims.count == 2)
                for victim in victims { try await delete(victim, in: lab) }
                try await observer.wait("both pods go and are replaced") { seen in
                    victims.allSatisfy { seen.lastPods[$0.uid] == nil }
                        && seen.lastPods.values.count { $0.workload == "data/postgres" && $0.ready } == pods.count
                }
            }
            #expect(seen.interruptions.isEmpty)
            #expect(
                seen.violations.contains(ClusterRecording.PDBViolation(budget: "data/postgres", healthy: 1, desired: 2))
            )
            #expect(seen.violations.allSatisfy { $0.budget == "data/postgres" })
        }

        /// Waits until all pods of a workload are ready, and returns them sorted by name.
        private func settled(_ observer: IndependentClusterObserver, _ workload: String) async throws -> [ObservedPod] {
            try await observer.wait("\(workload) is whole") { seen in
                let pods = seen.lastPods.values.filter { $0.workload == workload && !$0.terminating }
                return pods.count == seen.replicas[workload] && pods.allSatisfy(\.ready)
            }
            return await observer.observation.lastPods.values.filter { $0.workload == workload && !$0.terminating }
                .sorted { $0.name < $1.name }
        }

        private func delete(_ pod: ObservedPod, in lab: LabCluster) async throws {
            let namespace = pod.workload.prefix { $0 != "/" }
            _ = try await lab.request("DELETE", "/api/v1/namespaces/\(namespace)/pods/\(pod.name)")
        }
    }
}
