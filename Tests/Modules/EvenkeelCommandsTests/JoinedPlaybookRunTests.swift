import ClusterModel
import Simulation
import Testing

extension EndToEndTests {
    /// Tests runs of a playbook that includes two others.
    struct JoinedPlaybookRunTests {
        private func writeParts(_ site: SSHClusterFixture) throws {
            let patch = "needed: test $NODE = worker-1\nsteps: [{name: patch, run: 'true'}]"
            try site.scratch.write(patch, to: "patch.yaml")
            try site.scratch.write("{name: both, include: [count.yaml, patch.yaml]}", to: "both.yaml")
        }

        @Test func `an upgrade that is joined with a patch also upgrades the nodes without updates`() async throws {
            try await SSHClusterFixture.with { site in
                try writeParts(site)
                await site.setServerVersion(Version(major: 1, minor: 35, patch: 5))
                try await site.savePlan("upgrade --to 1.35.5 --playbook both.yaml --selector role!=bystander")
                try await site.follow("run plan.json --verbose") { line in
                    guard let node = SSHClusterFixture.workers.first(where: { line.contains("\($0): count") }) else {
                        return
                    }
                    await site.server.withCluster { $0.setKubeletVersion(node: node, version: "v1.35.5") }
                }
                await site.expectMaintained()
            }
        }

        @Test(arguments: ["", "--only-needed"])
        func `a node is maintained if it needs any part`(option: String) async throws {
            try await SSHClusterFixture.with { site in
                try writeParts(site)
                try site.scratch.replace("steps:", with: "needed: test $NODE = worker-2\nsteps:", in: "count.yaml")
                try await site.savePlan("maintenance --playbook both.yaml --selector role!=bystander \(option)")
                try await site.run("run plan.json")
                await site.expectMaintained(["worker-1", "worker-2"])
            }
        }
    }
}
