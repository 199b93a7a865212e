import Simulation
import Testing

extension RunFeatureTests {
    /// Tests the features that shorten or avoid the downtime of a workload with one pod.
    struct SinglePodTests {
        /// Installs a fake `crictl`, which has no images and records each pull.
        private func installCrictl(in scratch: ScratchFolder) throws {
            let script = """
                #!/bin/sh
                case $1 in
                inspecti) exit 1 ;;
                pull) echo "$2" >> "\(scratch.path("pulled"))" ;;
                esac
                """
            try scratch.write(script, to: "tools/crictl", mode: 0o755)
        }

        @Test(arguments: [true, false])
        func `without pull pods, a single pod's image is pulled over SSH, unless the policy disables it`(
            pulls: Bool
        ) async throws {
            // With pull secrets, the pull pod would have to be in the namespace of the workload.
            var solo = SSHClusterFixture.singlePodDeployment
            solo.value["spec", "template", "spec", "imagePullSecrets"] = [["name": "login"]]
            var cluster = SSHClusterFixture.cluster().adding([solo])
            cluster.faults.namespacesWithoutPodCreation = ["shop"]
            try await SSHClusterFixture.with(cluster: cluster) { site in
                try installCrictl(in: site.scratch)
                try await site.plan()
                if !pulls { try site.configure("policy: {pullImages: false}") }
                let result = try await site.run("run plan.json")
                #expect(Set(site.scratch.lines("pulled")) == (pulls ? ["registry.example.com/solo:1.4.2"] : []))
                if pulls { result.says("pre-pulled the image for shop/solo in") }
            }
        }

        @Test(arguments: ["default", "annotation", "settings", "flag"])
        func `the new pod is ready before the old one stops, by default, annotation, settings or flag`(
            way: String
        ) async throws {
            var solo = SSHClusterFixture.singlePodDeployment
            if way == "annotation" { solo.value["metadata", "annotations"] = ["evenkeel.io/move": "start-first"] }
            // Only the default needs a PDB that allows a disruption.
            let budget = FakeAPIObject.budget("shop", "solo", maxUnavailable: way == "default" ? 1 : 0)
            let cluster = SSHClusterFixture.cluster().adding([solo, budget])
            try await SSHClusterFixture.with(cluster: cluster) { site in
                if way == "settings" { try site.configure("policy: {startFirst: true}") }
                try await site.plan(way == "flag" ? "--start-first" : "")
                try await site.finish("run plan.json --state-dir state")
                let workloads = try await site.run("report --state-dir state --output json").json.at("workloads").items
                #expect(workloads.first { $0.at("workload") == "shop/solo" }?.at("secondsDown").doubleOrNaN == 0)
                let asked = await site.server.withCluster { $0.auditLog.map(\.path) }
                #expect(!asked.contains { $0.contains("solo") && $0.hasSuffix("/eviction") })
                #expect(asked.contains { $0.contains("/pods/solo-") }, "it has moved")
                #expect(!asked.contains { $0.contains("/deployments/") }, "Argo CD and Flux have nothing to revert")
            }
        }

        @Test func `by default, a PDB that allows no eviction still keeps the only pod on its node`() async throws {
            let objects = [SSHClusterFixture.singlePodDeployment, .budget("shop", "solo", maxUnavailable: 0)]
            try await SSHClusterFixture.with(cluster: SSHClusterFixture.cluster().adding(objects)) { site in
                try await site.run("plan maintenance \(SSHClusterFixture.selection) --save plan.json")
                    .prints("[impossible-budget]", "add --start-first")
                try await site.run("run plan.json", exits: 6).says("finished with some nodes left out")
                try await site.run("status --wait", exits: 6)
                try await site.run("status")
            }
        }

        @Test func `by default, the only pod moves only once a webhook stops denying its eviction`() async throws {
            let cluster = SSHClusterFixture.cluster().adding([SSHClusterFixture.singlePodDeployment])
            try await SSHClusterFixture.planned(cluster: cluster) { site in
                let veto = FakeAPIFaults.WebhookDenial(code: 403, message: "a backup is running")
                await site.server.withCluster { $0.faults.evictionDenials["solo"] = veto }
                try await site.intervene(with: "run plan.json --verbose", at: "a backup is running") { _ in
                    #expect(await !site.writes().contains { $0.contains("/pods/solo-") })
                    await site.server.withCluster { $0.faults.evictionDenials["solo"] = nil }
                }
                await site.expectMaintained()
                let moves = await site.writes().filter { $0.contains("/pods/solo-") }
                #expect(!moves.isEmpty && !moves.contains { $0.hasSuffix("/eviction") })
            }
        }

        @Test func `a single pod that can run only on its own node is evicted, and waits for it`() async throws {
            let pod = FakePodTemplate(spec: ["nodeSelector": ["role": "bystander"]])
            let cluster = SSHClusterFixture.cluster().adding([.deployment("shop", "solo", replicas: 1, pod: pod)])
            try await SSHClusterFixture.with(cluster: cluster) { site in
                try await site.run("drain \(SSHClusterFixture.bystander) --timeout 30s")
                let asked = await site.server.withCluster { $0.auditLog.map(\.path) }
                #expect(asked.contains { $0.contains("solo") && $0.hasSuffix("/eviction") })
            }
        }
    }
}
