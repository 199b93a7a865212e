import ClusterModel
import Foundation
import Simulation
import TestSupport
import Testing

extension RunFeatureTests {
    /// Tests the built program while webhooks, operators, autoscalers and other users change the cluster.
    struct ConcurrentChangesRunTests {
        private let run = "run plan.json --verbose"

        // MARK: Webhooks and operators

        @Test(arguments: TestThoroughness.cases(1, among: [500, 403, 429, 400, 422]))
        func `a run waits after a webhook denial with any status code`(code: Int) async throws {
            try await SSHClusterFixture.planned { site in
                let veto = FakeAPIFaults.WebhookDenial(code: code, message: "a checkout is going on")
                await site.server.withCluster { $0.faults.evictionDenials["cart"] = veto }
                let result = try await site.intervene(with: run, at: "a checkout is going on") { line in
                    #expect(line.contains("cannot evict"), "\(line)")
                    await site.server.withCluster { $0.faults.evictionDenials["cart"] = nil }
                }
                result.says(" is gone")
                await site.expectMaintained()
            }
        }

        @Test(.thorough) func `a run waits for an operator that relaxes its PDB after the cordon`() async throws {
            let primary = ["cnpg.io/cluster": "postgres", "cnpg.io/instanceRole": "primary"]
            try await SSHClusterFixture.with(cluster: SSHClusterFixture.cluster(database: primary)) { site in
                func budget(_ spec: FakeAPIJSONValue) async {
                    await site.send("PATCH", SSHClusterFixture.databaseBudget, ["spec": spec])
                }
                // The PDB allows no eviction, like the PDB that CloudNativePG creates for a primary.
                await budget(["selector": ["matchLabels": FakeAPIJSONValue(primary)], "maxUnavailable": 0])
                await site.server.withCluster { _ = $0.advanceUntilIdle() }
                try await site.plan()
                try await site.follow(run) { line in
                    if line.contains("cannot evict") { await budget(["maxUnavailable": 1]) }
                    if line.contains("drained") { await budget(["maxUnavailable": 0]) }
                }
                await site.expectMaintained()
            }
        }

        @Test func `a node is back once its network agent is Ready again, and no sooner`() async throws {
            let spec: FakeAPIJSONValue = ["tolerations": [["operator": "Exists"]]]
            let agent = FakePodTemplate(annotations: [FakePodLifecycleAnnotations.readySeconds: "1"], spec: spec)
            try await SSHClusterFixture.planned(
                cluster: SSHClusterFixture.cluster().adding([.daemonSet("kube-system", "cni", pod: agent)])
            ) {
                site in
                var restarted: Set<String> = []
                try await site.follow(run) { line in
                    guard let node = SSHClusterFixture.workers.first(where: { line.contains($0) }) else { return }
                    let name = await site.pods(on: node).last { $0.hasPrefix("cni") }
                    let path = "/api/v1/namespaces/kube-system/pods/\(name ?? "none")"
                    if line.contains(": drained") {
                        restarted.insert(node)
                        await site.send("DELETE", path)
                    } else if line.contains("back in service") {
                        let conditions = await site.send("GET", path).at("status.conditions").items
                        let ready = conditions.first { $0.at("type") == "Ready" }
                        #expect(ready?.at("status") == "True", "\(line)")
                    }
                }
                #expect(restarted.sorted() == SSHClusterFixture.workers)
            }
        }

        // MARK: Autoscalers

        @Test(arguments: ["replan", "halt"])
        func `autoscalers cause no drift, and cannot scale down a node in maintenance`(policy: String) async throws {
            try await SSHClusterFixture.planned { site in
                var sizes = [4, 2, 5, 3]
                let result = try await site.follow("\(run) --on-drift \(policy)") { line in
                    guard line.contains(": drained"), !sizes.isEmpty else { return }
                    if sizes.count == 4, let node = SSHClusterFixture.workers.first(where: { line.contains($0) }) {
                        let marks = await site.annotations(of: node)
                        #expect(marks["cluster-autoscaler.kubernetes.io/scale-down-disabled"] == "true")
                        await site.server.withCluster { _ = $0.create(.node(name: "extra-1", zone: "a")) }
                    }
                    if sizes.count == 3 { await site.server.withCluster { _ = $0.create(.node(name: "extra-2")) } }
                    if sizes.count == 2 { await site.delete("extra-1") }
                    let scale: FakeAPIJSONValue = ["spec": ["replicas": FakeAPIJSONValue(sizes.removeFirst())]]
                    await site.send("PATCH", "/apis/apps/v1/namespaces/shop/deployments/web", scale)
                }
                result.says("extra-1 joined the cluster", "extra-2 joined the cluster")
                #expect(sizes.isEmpty)
                await site.expectMaintained()
                let left = await site.nodes().flatMap { $0.at("metadata.annotations").stringMembers.map(\.key) }
                #expect(left.allSatisfy { !$0.contains("scale-down") && !$0.contains("evenkeel") }, "\(left)")
            }
        }

        // MARK: Other users

        /// Scales the workloads to two replicas, so that their anti-affinity can be met with up to two nodes missing.
        private func withSpareCapacity(_ body: (SSHClusterFixture) async throws -> Void) async throws {
            try await SSHClusterFixture.with { site in
                for workload in ["shop/deployments/web", "shop/deployments/cart", "data/statefulsets/postgres"] {
                    await site.send("PATCH", "/apis/apps/v1/namespaces/\(workload)", ["spec": ["replicas": 2]])
                }
                await site.server.withCluster { _ = $0.advanceUntilIdle() }
                try await site.plan()
                try await body(site)
            }
        }

        @Test func `pending nodes that other users delete or cordon are skipped and reported`() async throws {
            try await withSpareCapacity { site in
                var later: [String] = []
                let result = try await site.intervene(with: run, at: ": cordoned", exits: 6) { line in
                    later = SSHClusterFixture.workers.filter { !line.contains($0) }
                    await site.cordon(later[0])
                    await site.delete(later[1])
                }
                let kept = try #require(later.first)
                result.prints("\(kept) (was cordoned by someone else after the plan was created")
                #expect(await site.cordoned() == [kept])
                #expect(site.maintainedNodes.count == 2 && !site.maintainedNodes.contains(kept))
                try await site.run("resume", exits: 1).says("has ended")
            }
        }

        @Test func `a node that is deleted right before its cordon is skipped and reported`() async throws {
            try await withSpareCapacity { site in
                let waves = try FakeAPIJSONValue(parsing: site.scratch.text("plan.json")).at("waves.nodes")
                let first = try #require(waves.items.first?.strings.first)
                try await site.intervene(with: run, at: "checked against the live cluster") { _ in
                    await site.delete(first)
                }
                .says("\(first): skipped: is no longer in the cluster")
                #expect(site.maintainedNodes == SSHClusterFixture.workers.filter { $0 != first })
                try await site.run("resume", exits: 1).says("has ended")
            }
        }

        @Test func `a pending node that another user upgrades is skipped and reported`() async throws {
            try await SSHClusterFixture.with { site in
                await site.setServerVersion(Version(major: 1, minor: 36, patch: 2))
                try await site.run(
                    "plan upgrade --to 1.36.2 \(SSHClusterFixture.selection) --max-out 1 --save plan.json"
                )
                var theirs: [String] = []
                let result = try await site.follow(run) { line in
                    if theirs.isEmpty, line.contains(": cordoned") {
                        theirs = SSHClusterFixture.workers.filter { !line.contains($0) }.suffix(1)
                    }
                    await site.setKubelet("v1.36.2", on: site.maintainedNodes + theirs)
                }
                let passed = try #require(theirs.first)
                result.says("\(passed): skipped: is at v1.36.2 already")
                await site.expectMaintained(SSHClusterFixture.workers.filter { $0 != passed })
                try await site.run("resume", exits: 1).says("has ended")
            }
        }

        // MARK: Before any node leaves service

        @Test func `nodes are prepared before the first cordon, and a node that needs nothing is skipped`() async throws
        {
            let more = """
                needed: test "$NODE" != worker-2
                prepare: [{name: fetch, run: 'echo "$NODE" >>"$(dirname "$SERVICED")/fetched"'}]
                steps:
                """
            try await SSHClusterFixture.with { site in
                try site.scratch.replace("steps:", with: more, in: "count.yaml")
                try await site.plan()
                let others = ["worker-1", "worker-3", "worker-4"]
                try await site.intervene(with: run, at: ": cordoned") { _ in
                    #expect(site.scratch.lines("fetched").sorted() == others)
                }
                #expect(site.maintainedNodes == others)
                let plan = try await site.run("plan maintenance \(SSHClusterFixture.selection) --only-needed")
                #expect(!plan.says("up to date: worker-2").output.contains("worker-2 "), plan.transcript)
            }
        }
    }
}
