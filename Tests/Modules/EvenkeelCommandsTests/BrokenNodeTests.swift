import Simulation
import Testing

extension EndToEndTests {
    /// Tests a step that succeeds but leaves a node that is Ready and cannot start pods.
    struct BrokenNodeTests {
        private func breakFirstNode(
            of site: SSHClusterFixture
        ) async throws -> (node: String, result: EvenkeelProcess.CommandOutput) {
            try site.configure("timeouts: {nodeReady: 2s}")
            try await site.plan("--max-out 1")
            var broken = ""
            let result = try await site.whileStepWaits(exits: 4) { node in
                broken = node
                await site.server.withCluster { $0.setPodNetwork(node: node, works: false) }
            }
            #expect(site.maintainedNodes == [broken])
            #expect(await site.cordoned() == [broken])
            try await site.run("status", exits: nil).prints(broken, "plugin")
            return (broken, result)
        }

        @Test func `the probe pod keeps the node cordoned, and the run continues after the repair`() async throws {
            try await SSHClusterFixture.with(script: SSHClusterFixture.waiting) { site in
                let (node, result) = try await breakFirstNode(of: site)
                result.omits("uncordoned")
                #expect(await site.pods(on: node).isEmpty)
                await site.server.withCluster { $0.setPodNetwork(node: node, works: true) }
                try await site.run("resume").omits("could not confirm that these nodes can run pods")
                await site.expectMaintained()
            }
        }

        @Test func `without the right to create pods, the first pod finds it, and starts elsewhere`() async throws {
            var cluster = SSHClusterFixture.cluster()
            cluster.faults.forbidsPodCreation = true
            try await SSHClusterFixture.with(script: SSHClusterFixture.waiting, cluster: cluster) { site in
                try await withThrowingTaskGroup(of: Void.self) { group in
                    // The kubelets report often, so that the run does not have to wait a minute for each node.
                    group.addTask {
                        while true {
                            for node in SSHClusterFixture.workers { await site.setReady(node, true) }
                            try await Task.sleep(for: .milliseconds(300))
                        }
                    }
                    defer { group.cancelAll() }
                    let (node, result) = try await breakFirstNode(of: site)
                    result.says("the probe pod could not be run: Evenkeel is not allowed to create it; apply")
                    await site.server.withCluster { $0.setPodNetwork(node: node, works: true) }
                    try await site.run("resume")
                    await site.expectMaintained()
                }
            }
        }

        @Test func `a node that could start no pod before the run halts it before the first cordon`() async throws {
            try await SSHClusterFixture.with { site in
                try site.configure("timeouts: {nodeReady: 2s}")
                let broken = SSHClusterFixture.workers.prefix(2)
                try await site.plan("--max-out 1")
                for node in broken { await site.server.withCluster { $0.setPodNetwork(node: node, works: false) } }
                try await site.run("run plan.json", exits: 4).says(
                    "would receive evicted pods, but cannot start a probe pod"
                )
                #expect(site.maintainedNodes.isEmpty)
                #expect(await site.cordoned().isEmpty)
                for node in broken { await site.server.withCluster { $0.setPodNetwork(node: node, works: true) } }
                try await site.run("resume").prints("health signals used: Ready pods", "connections to pods")
                await site.expectMaintained()
            }
        }

        @Test func `a node outside the plan that turns NotReady is in the log and in the report`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                try await site.whileStepWaits { _ in await site.setReady(SSHClusterFixture.bystander, false) }
                    .says("\(SSHClusterFixture.bystander): became NotReady: container runtime network not ready")
                    .prints("nodes NotReady outside maintenance: \(SSHClusterFixture.bystander)")
                let periods = try await site.run("report --output json").json.at("nodesNotReady")
                #expect(periods.array?.map { $0.at("node").string } == [SSHClusterFixture.bystander])
            }
        }
    }
}
