import ClusterModel
import Simulation
import Testing

extension RunFeatureTests {
    /// Tests the etcd snapshot that Evenkeel adds to an upgrade of the control plane.
    struct UpgradeSnapshotTests {
        private static let task = "built-in etcd snapshot"
        private let upgrade = "upgrade --to 1.36.2 --playbook own.yaml"

        private func withSite(_ body: (APIOnlyFixture) async throws -> Void) async throws {
            var options = FakeKubernetesOptions()
            options.serverVersion = Version(major: 1, minor: 35, patch: 4)
            var cluster = FakeKubernetes(seed: 1, startingAt: SSHClusterFixture.now, options: options)
            for (index, address) in LocalEtcdCluster.addresses.enumerated() {
                let labels = ["node-role.kubernetes.io/control-plane": ""]
                cluster.create(.node(name: "cp-\(index + 1)", labels: labels, address: address))
            }
            try await APIOnlyFixture.with(cluster: cluster) { site in
                try site.scratch.write(
                    "{name: own, steps: [{name: upgrade, run: 'echo $TARGET_VERSION # take_etcd_snapshot'}]}",
                    to: "own.yaml"
                )
                try await body(site)
            }
        }

        @Test(arguments: [
            ("upgrade --to 1.37.1 --through 1.36.2 --playbook own.yaml", 2),
            ("upgrade --to 1.36.2 --trial --playbook own.yaml", 1),
            ("upgrade --to 1.36.2 --playbook own.yaml --input SNAPSHOT_DIR=none", 0),
            ("upgrade --to 1.36.2 --playbook kubeadm-upgrade", 0), ("maintenance --playbook own.yaml", 0),
        ])
        func `each minor gets one snapshot, unless the playbook takes it or the user declines`(
            line: String,
            count: Int
        )
            async throws
        {
            try await withSite { site in
                let plan = try await site.run("plan \(line) --output json").json
                #expect(plan.at("tasks.name").strings == Array(repeating: Self.task, count: count))
            }
        }

        @Test func `the snapshot of a real etcd is taken before the first drain, for its owner only`() async throws {
            try await withSite { site in
                try await LocalEtcdCluster.with(site.scratch) { _ in
                    try await site.savePlan("\(upgrade) --ssh --input SNAPSHOT_DIR=\(site.scratch.path("saved"))")
                    try await site.kill("run plan.json", at: ": drained")
                    try await site.shell("stat -c %a saved saved/etcd-run-*-before-v1.36.2.db").prints(
                        exactly: "700\n600\n"
                    )
                }
            }
        }

        @Test func `a saved plan without a snapshot does not start`() async throws {
            try await withSite { site in
                try await site.savePlan(upgrade)
                try site.scratch.replace(Self.task, with: "another task", in: "plan.json")
                try await site.run("run plan.json", exits: 1).says(
                    "without taking an etcd snapshot",
                    "SNAPSHOT_DIR=none"
                )
            }
        }

        @Test func `a maintenance refuses the directory for snapshots`() async throws {
            try await withSite { site in
                try await site.run("plan maintenance --playbook own.yaml --input SNAPSHOT_DIR=/backup", exits: 64)
                    .complains("applies only to upgrades")
            }
        }
    }
}
