import Simulation
import Testing

extension RunFeatureTests {
    /// Tests replacing a node, including the copy of its user-defined metadata.
    struct NodeReplacementTests {
        private let run = "run plan.json --state-dir state"

        /// Runs `body` with two pods that can run only on `gpu-1`, and a new node `spare-1`.
        ///
        /// - Parameter isDead: true if `gpu-1` has long been unreachable.
        private func withGPU(isDead: Bool = false, _ body: (APIOnlyFixture) async throws -> Void) async throws {
            let taint: FakeAPIJSONValue = ["key": "dedicated", "value": "gpu", "effect": "NoSchedule"]
            let spec: FakeAPIJSONValue = [
                "nodeSelector": ["pool": "gpu"], "tolerations": [["key": "dedicated", "operator": "Exists"]],
            ]
            let labels = ["pool": "gpu", "rack": "r-7"]
            let cluster = SSHClusterFixture.cluster().adding([
                .node(name: "gpu-1", zone: "a", labels: labels, taints: [taint], address: "127.0.78.6"),
                .node(name: "spare-1", zone: "b", address: "127.0.78.7"),
                .deployment("shop", "model", replicas: 2, pod: FakePodTemplate(spec: spec)),
            ])
            try await APIOnlyFixture.with(cluster: isDead ? cluster.withUnreachableNode("gpu-1") : cluster) { site in
                await site.annotate("gpu-1", ["example.com/owner": "vision"])
                await site.annotate("gpu-1", ["projectcalico.org/IPv4Address": "127.0.78.6/24"])
                try await body(site)
            }
        }

        private func expectMetadataCopied(_ name: String, zone: String, _ site: APIOnlyFixture) async {
            let node = await site.node(name)
            let (labels, annotations) = (node.at("metadata.labels"), node.at("metadata.annotations"))
            #expect(labels.at("pool") == "gpu" && labels.at("rack") == "r-7")
            #expect(labels["kubernetes.io/hostname"]?.string == name)
            #expect(labels["topology.kubernetes.io/zone"]?.string == zone)
            #expect(annotations["example.com/owner"] == "vision")
            #expect(annotations["projectcalico.org/IPv4Address"] == nil)
            #expect(node.at("spec.taints").items.count { $0.at("key") == "dedicated" && $0.at("value") == "gpu" } == 1)
        }

        /// Expects that `spare-1` has the metadata and pods of `gpu-1`, and that `gpu-1` is deleted.
        private func expectReplaced(_ site: APIOnlyFixture) async {
            await expectMetadataCopied("spare-1", zone: "b", site)
            #expect(await site.pods(on: "spare-1").count { $0.hasPrefix("model-") } == 2)
            #expect(await site.isDeleted("gpu-1"))
        }

        private func history(_ site: APIOnlyFixture) async throws -> EvenkeelProcess.CommandOutput {
            try await site.scratch.run("history show gpu-1 --state-dir state")
        }

        @Test func `the new node gets the labels, taints, annotations and pods, and the old one goes`() async throws {
            try await withGPU { site in
                // Without a replacement node, these pods fit nowhere.
                try await site.run("plan replace gpu-1", exits: 3)
                try await site.run("plan replace gpu-1 --with spare-1")
                    .prints("label pool=gpu, label rack=r-7, taint", "dedicated=gpu:NoSchedule")
                try await site.savePlan("replace gpu-1 --with spare-1 --delete-node")
                try await site.run(run)
                await expectReplaced(site)
                try await history(site).prints("copied labels and other metadata to its replacement, spare-1")
            }
        }

        @Test func `a run killed after the metadata copy resumes, and by default keeps the old node`() async throws {
            try await withGPU { site in
                try await site.savePlan("replace gpu-1 --with spare-1")
                _ = try await site.tool.run(run.unwrapped) {
                    $0.contains("copied labels and other metadata to its replacement, spare-1")
                }
                try await site.run(run)
                await expectMetadataCopied("spare-1", zone: "b", site)
                #expect(await site.cordoned() == ["gpu-1"])
                #expect(await site.pods(on: "gpu-1").isEmpty)
            }
        }

        @Test func `a machine that rejoins under its name can get the metadata of its deleted node`() async throws {
            try await withGPU(isDead: true) { site in
                try await site.run("drain gpu-1 --powered-off gpu-1 --delete-node --state-dir state")
                try await history(site).prints("machine is powered off, confirmed by ops@", "model-")
                try await site.run("copy-node-metadata gpu-1", exits: 1).says("wait for the machine to join")
                await site.server.withCluster { _ = $0.create(.node(name: "gpu-1", address: "127.0.78.6")) }
                try await site.run("copy-node-metadata gpu-1 --dry-run").prints("would get")
                try await site.run("copy-node-metadata gpu-1")
                await expectMetadataCopied("gpu-1", zone: "a", site)
                try await site.run("copy-node-metadata gpu-1").prints("already")
            }
        }

        @Test func `a run replaces a dead node once the user confirms that its machine is off`() async throws {
            try await withGPU(isDead: true) { site in
                try await site.savePlan("replace gpu-1 --with spare-1 --delete-node")
                let writes = await site.writes()
                try await site.run(run, exits: 1).says("--powered-off gpu-1")
                #expect(await site.writes() == writes)
                try await site.run("\(run) --powered-off gpu-1")
                await expectReplaced(site)
                try await history(site)
                    .prints("off, confirmed by ops@", "removed from the powered-off node", "Node object deleted")
            }
        }

        @Test func `a run killed while it drains a dead node resumes and leaves no taint`() async throws {
            try await withGPU(isDead: true) { site in
                let pod = try #require(await site.pods(on: "gpu-1").first)
                await site.hold(pod)
                try await site.savePlan("replace gpu-1 --with spare-1")
                let killed = try await site.tool.run("\(run) --powered-off gpu-1 --verbose".unwrapped) { line in
                    guard line.contains("gpu-1: cordoned") else { return false }
                    while await !site.isOutOfService("gpu-1") { try await Task.sleep(for: .milliseconds(5)) }
                    return true
                }
                killed.ends(.signaled(9))
                await site.hold(pod, false)
                try await site.run("resume --state-dir state")
                #expect(await site.pods(on: "gpu-1").isEmpty)
                #expect(await !site.isOutOfService("gpu-1"))
                #expect(await site.cordoned() == ["gpu-1"])
            }
        }

        @Test func `taints that would evict pods from the new node are not copied`() async throws {
            let taint: FakeAPIJSONValue = ["key": "sealed", "effect": "NoExecute"]
            let cluster = SSHClusterFixture.cluster().adding([
                .node(name: "sealed-1", taints: [taint], address: "127.0.78.8")
            ])
            try await APIOnlyFixture.with(cluster: cluster) { site in
                try await site.run("plan replace sealed-1 --with worker-1", exits: 3).prints("evenkeel drain worker-1")
                try await site.run("copy-node-metadata worker-1 --from sealed-1", exits: 1)
                    .says("evenkeel drain worker-1")
                #expect(await site.writes().isEmpty)
            }
        }
    }
}
