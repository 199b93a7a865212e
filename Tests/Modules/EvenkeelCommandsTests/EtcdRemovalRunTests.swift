import Simulation
import Testing

extension EndToEndTests {
    /// Tests the commands that ask or change etcd, with three real members.
    struct EtcdMemberTests {
        private let drain = "drain cp-3 --powered-off cp-3 --delete-node"
        private let removal = "removed via cp-1; 2 remain"

        private var cluster: FakeKubernetes {
            var cluster = SSHClusterFixture.cluster()
            for (index, address) in LocalEtcdCluster.addresses.enumerated() {
                let labels = ["node-role.kubernetes.io/control-plane": ""]
                cluster.create(.node(name: "cp-\(index + 1)", labels: labels, address: address))
            }
            return cluster
        }

        /// Runs `body` with three etcd members, and a cluster in which `cp-3` has long been unreachable.
        private func withMembers(_ body: (APIOnlyFixture, LocalEtcdCluster) async throws -> Void) async throws {
            try await APIOnlyFixture.with(cluster: cluster.withUnreachableNode("cp-3")) { site in
                try await LocalEtcdCluster.with(site.scratch) { try await body(site, $0) }
            }
        }

        @Test func `a dead control plane node is removed from etcd through the others once its member is down`()
            async throws
        {
            try await withMembers { site, etcd in
                try await site.run(drain, exits: 1).says("so the machine is not powered off")
                try await etcd.kill(3)
                try await site.run("\(drain) --dry-run").prints("would be \(removal)")
                #expect(try await etcd.names() == ["cp-1", "cp-2", "cp-3"])
                #expect(await site.writes().isEmpty)

                try await site.run(drain).says("is \(removal)")
                #expect(try await etcd.names() == ["cp-1", "cp-2"])
                #expect(await site.isDeleted("cp-3"))
            }
        }

        @Test func `a run that replaces a control plane node removes its etcd member and records that`() async throws {
            try await withMembers { site, etcd in
                try await etcd.kill(3)
                try await site.savePlan("replace cp-3 --delete-node")
                try await site.run("run plan.json --powered-off cp-3 --state-dir state")
                #expect(try await etcd.names() == ["cp-1", "cp-2"])
                #expect(await site.isDeleted("cp-3"))
                try await site.scratch.run("history show cp-3 --state-dir state").prints("is \(removal)")
            }
        }

        @Test func `doctor, a run and a drain ask etcd with the sudo password`() async throws {
            try await APIOnlyFixture.with(cluster: cluster) { site in
                try await LocalEtcdCluster.with(site.scratch, sudoPassword: "made-up") { etcd in
                    try await site.run("doctor --ssh", exits: nil).omits("3 members")
                    try site.scratch.write("made-up\n", to: "password", mode: 0o600)
                    try await site.run("doctor --ssh --sudo-password-file password", exits: nil).prints("3 members")

                    try site.scratch.write("{name: p, steps: [{name: a, run: 'true'}]}", to: "p.yaml")
                    try site.configure("timeouts: {recover: 10s}\npolicy: {checkConnections: false}")
                    try await site.savePlan("maintenance --node cp-1 --playbook p.yaml")
                    try await site.run("run plan.json --sudo-password-file password").says("cp-1: a: done")

                    try await etcd.kill(3)
                    await site.server.withCluster { $0 = $0.withUnreachableNode("cp-3") }
                    try await site.run("\(drain) --sudo-password-file password").says("is \(removal)")
                }
            }
        }

        @Test func `without a quorum the member and its node stay, unless member removal is disabled`() async throws {
            try await withMembers { site, etcd in
                try await etcd.kill(3)
                // Make the second machine unreachable, so that the health of its member is unknown.
                try site.configure("nodes: [{match: {name: cp-2}, ssh: {host: 127.0.79.9}}]")
                try await site.run(drain, exits: 1)
                    .says(
                        "needs 2 healthy for quorum but has only 1 confirmed healthy",
                        "127.0.79.9",
                        "--no-remove-etcd-member"
                    )
                #expect(await site.writes().isEmpty)
                try await site.run("\(drain) --no-remove-etcd-member")
                #expect(try await etcd.names() == ["cp-1", "cp-2", "cp-3"])
            }
        }
    }
}
