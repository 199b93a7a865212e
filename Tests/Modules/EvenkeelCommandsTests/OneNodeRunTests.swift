import Simulation
import Testing

extension EndToEndTests {
    /// Tests a whole run on a cluster of one node, whose PDBs refuse all evictions after the first.
    struct OneNodeRunTests {
        private static func cluster() -> FakeKubernetes {
            var options = FakeKubernetesOptions()
            options.budgetDelay = .milliseconds(1) ... .milliseconds(3)
            options.controllerDelay = .milliseconds(10) ... .milliseconds(30)
            options.startDelay = SSHClusterFixture.startDelay
            options.readyDelay = SSHClusterFixture.startDelay
            options.stopDelay = SSHClusterFixture.startDelay
            var cluster = FakeKubernetes(seed: 7, startingAt: SSHClusterFixture.now, options: options)
            cluster.create([
                .node(name: "solo", address: "127.0.78.1"),
                .daemonSet("kube-system", "network"),
                .deployment("shop", "web", replicas: 3), .budget("shop", "web", maxUnavailable: 1),
                .statefulSet("data", "postgres", replicas: 3), .budget("data", "postgres", minAvailable: 3),
                .deployment("shop", "cart", replicas: 2),
            ])
            cluster.advanceUntilIdle()
            return cluster
        }

        @Test func `with the waiver that the plan names, the node is emptied and gets all its pods back`() async throws
        {
            try await SSHClusterFixture.with(cluster: Self.cluster(), machines: 1) { site in
                try await site.run("plan maintenance", exits: 3)
                    .prints(
                        #"--waive "one-node-budget shop/web until"#,
                        #"--waive "one-node-budget data/postgres until"#
                    )
                let before = await site.pods(on: "solo")
                let waiver = "--waive 'one-node-budget solo until 2099-12-24: announced'"
                try await site.run("drain solo --dry-run \(waiver)").prints("the `one-node-budget` waiver bypasses")
                try await site.plan(waiver)
                try await site.run("run plan.json").says("one-node-budget is waived for solo")
                await site.expectMaintained(["solo"])
                let after = await site.pods(on: "solo")
                #expect(after.count == before.count)
                #expect(Set(after).intersection(before).filter { $0.hasPrefix("web") || $0.hasPrefix("cart") } == [])
            }
        }
    }
}
