import Simulation
import Testing

extension RunFeatureTests {
    /// Tests `plan` and `doctor` with machines that are no Nodes.
    struct NonNodeMachineCommandTests {
        private static let playbook =
            "name: patch\nstages: [{roles: [etcd, controller], steps: [{name: s, run: 'true'}]}]\n"

        /// `cp-1` and `cp-2` are Nodes. The third address of ``LocalEtcdCluster`` belongs to no Node.
        private func withSite(_ body: (APIOnlyFixture) async throws -> Void) async throws {
            var cluster = FakeKubernetes(seed: 1, startingAt: SSHClusterFixture.now, options: FakeKubernetesOptions())
            for (index, address) in LocalEtcdCluster.addresses.prefix(2).enumerated() {
                let labels = ["node-role.kubernetes.io/control-plane": ""]
                cluster.create(.node(name: "cp-\(index + 1)", labels: labels, address: address))
            }
            try await APIOnlyFixture.with(cluster: cluster) { site in
                try site.scratch.write(Self.playbook, to: "patch.yaml")
                try await body(site)
            }
        }

        @Test func `machines are selected and skipped as nodes are`() async throws {
            try await withSite { site in
                try site.configure(
                    "machines: [{name: a, address: 127.0.79.3, role: etcd}, {name: b, address: b, role: etcd}]"
                )
                try site.configure("nodes: [{match: {name: b}, ssh: {port: 2222}}]")
                let plan = "plan maintenance --playbook patch.yaml --output json --selector evenkeel.io/machine"
                let all = try await site.run(plan).json
                #expect(all.at("campaign.machines.name").strings == ["a", "b"] && all.at("totals.waves") == 0)
                let one = try await site.run("\(plan) --skip a").json
                #expect(one.at("campaign.machines.name").strings == ["b"] && one.at("findings.rule").strings == [])
            }
        }

        @Test(arguments: [("cp-1", "127.0.79.3", "name"), ("a", "127.0.79.1", "address")])
        func `a machine that is a node is refused`(name: String, address: String, same: String) async throws {
            try await withSite { site in
                try site.configure("machines: [{name: \(name), address: \(address), role: etcd}]")
                try await site.run("plan maintenance", exits: 1).complains(
                    "`\(name)` has the same \(same) as node cp-1"
                )
            }
        }

        @Test func `an upgrade takes all controllers or none`() async throws {
            try await withSite { site in
                try site.configure(
                    "machines: [{name: a, address: a, role: controller}, {name: b, address: b, role: controller}]"
                )
                try await site.run("plan upgrade --to 1.36.1 --playbook patch.yaml --skip b", exits: 64)
                    .complains("omits controller b")
            }
        }

        @Test func `a run maintains a machine while the other members answer, and waits if one is dead`() async throws {
            try await withSite { site in
                try await LocalEtcdCluster.with(site.scratch) { etcd in
                    try site.configure("machines: [{name: outside, address: 127.0.79.3, role: etcd}]")
                    try await site.savePlan("maintenance --playbook patch.yaml --ssh --selector evenkeel.io/machine")
                    try await site.run("run plan.json --state-dir first").says("outside")
                    try await etcd.kill(2)
                    try await site.kill("run plan.json --state-dir second", at: "etcd is not responding on cp-2")
                }
            }
        }

        @Test func `doctor tells a member outside that answers from a dead one, and checks a listed machine`()
            async throws
        {
            try await withSite { site in
                try await LocalEtcdCluster.with(site.scratch) { etcd in
                    let (doctor, dead) = (
                        "doctor --ssh --output json", "this etcd member is not responding"
                    )
                    try await site.run(doctor, exits: nil).prints("responds at 127.0.79.3").omits(dead)
                    try site.configure("machines: [{name: outside, address: 127.0.79.3, role: etcd}]")
                    try await site.run(doctor, exits: nil).prints("3 machines checked").omits("etcd-member")
                    try await etcd.kill(3)
                    try await site.run(doctor, exits: 1).prints(dead, "etcd on outside")
                }
            }
        }
    }
}
