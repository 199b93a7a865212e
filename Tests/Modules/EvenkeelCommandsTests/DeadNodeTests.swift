import ClusterModel
import Foundation
import Simulation
import Subprocess
import Testing

extension RunFeatureTests {
    /// Tests `evenkeel drain --powered-off` and `--off-check` on a node whose machine is dead.
    struct DeadNodeTests {
        private static let taint = "node.kubernetes.io/out-of-service"
        private let drain = "drain worker-1 --powered-off worker-1"

        /// Runs `body` with a fake cluster in which `worker-1` has long been unreachable, and with the names of its
        /// pods.
        private func withDeadNode(_ body: (APIOnlyFixture, [String]) async throws -> Void) async throws {
            var cluster = SSHClusterFixture.cluster(now: SSHClusterFixture.now + .seconds(-400))
            // Advance until each kubelet has reported once.
            cluster.advance(to: cluster.now + .seconds(330))
            try await APIOnlyFixture.with(cluster: cluster.withUnreachableNode("worker-1")) { site in
                let pods = await site.pods(on: "worker-1")
                try #require(!pods.isEmpty)
                try await body(site, pods)
            }
        }

        @Test func `a dead node is drained only after the user confirms that its machine is off`() async throws {
            let refusals = [
                ("--powered-off worker-2", "does not match the node being drained"),
                (
                    "--off-check 'echo on; false'",
                    "cannot confirm that worker-1 is powered off, because the check `echo on; false` failed"
                ),
                ("--delete-node", "add --powered-off or --off-check"),
            ]
            try await withDeadNode { site, pods in
                for (options, clue) in refusals {
                    let result = try await site.run("drain worker-1 \(options)", exits: nil)
                    #expect(result.complains(clue).status != .exited(0))
                }
                try await site.run("drain worker-2 --powered-off worker-2", exits: 1).says("reports Ready")
                let forecast = try await site.run("\(drain) --dry-run")
                for pod in pods { forecast.prints(pod) }
                #expect(await site.writes().isEmpty)

                let json = try await site.run("\(drain) --output json").json
                #expect(json.at("podsRemoved").array?.count == pods.count)
                #expect(json.at("proof").string?.hasPrefix("confirmed by ops@") == true)
                #expect(await site.pods(on: "worker-1").isEmpty)
                #expect(await !site.isOutOfService("worker-1"))
                #expect(await site.cordoned() == ["worker-1"])
                #expect(await site.annotations(of: "worker-1")["evenkeel.io/out-of-service-by"] == nil)
                let marks = await site.writes().filter { $0.hasPrefix("PATCH /api/v1/nodes/worker-1") }
                #expect(marks.count == 3, "a cordon, the taint, and its end")
            }
        }

        @Test(arguments: [true, false])
        func `a dead node can be deleted, which is required if the server lacks the out-of-service taint`(
            knowsTaint: Bool
        ) async throws {
            try await withDeadNode { site, _ in
                if !knowsTaint {
                    await site.setServerVersion(Version(major: 1, minor: 20))
                    try await site.run(drain, exits: 1).says("--delete-node")
                    #expect(await site.writes().isEmpty)
                }
                try await site.run("\(drain) --delete-node").prints("the Node object was deleted")
                #expect(await site.isDeleted("worker-1"))
                #expect(await site.pods(on: "worker-1").isEmpty)
            }
        }

        @Test func `the taint is removed if the drain times out`() async throws {
            try await withDeadNode { site, pods in
                await site.hold(pods[0])
                try await site.run("\(drain) --timeout 2s", exits: 4).says(pods[0])
                #expect(await !site.isOutOfService("worker-1"))
                #expect(await site.cordoned() == ["worker-1"])
            }
        }

        /// The broadcast address, to which no connection is possible.
        private static let unreachableAddress = "255.255.255.255"

        /// Writes settings that set the SSH host of `worker-1`.
        private func setSSHHost(at host: String, _ site: APIOnlyFixture) async throws {
            try await site.shell("touch known_hosts; test -e id || ssh-keygen -q -t ed25519 -N '' -f id")
            let login = "ssh: {knownHosts: known_hosts, identity: id, user: ops, port: 9}\n"
            try site.scratch.write(login, to: "evenkeel.yaml")
            try site.configure("nodes: [{match: {name: worker-1}, ssh: {host: \(host)}}]")
        }

        @Test func `a machine counts as off only if it is also unreachable, whatever the off-check says`() async throws
        {
            try await withDeadNode { site, _ in
                let drain = #"drain worker-1 --off-check 'test "$NODE" = worker-1'"#
                // Nothing listens on port 9 of 127.0.78.1. A refused connection shows that the machine is running.
                for host in ["127.0.78.1", "no-such-host.invalid"] {
                    try await setSSHHost(at: host, site)
                    try await site.run(drain, exits: 1).says("may still be running")
                    #expect(await site.writes().isEmpty, "\(host)")
                }
                try await setSSHHost(at: Self.unreachableAddress, site)
                try await site.run(drain)
            }
        }

        @Test func `evenkeel maintain frees the pods of a dead machine by itself`() async throws {
            try await withDeadNode { site, _ in
                try await setSSHHost(at: Self.unreachableAddress, site)
                try site.configure(#"deadMachines: {offCheck: 'test "$NODE" = worker-1', after: 1s}"#)
                try site.configure(#"hooks: [{on: [blocked], command: "cat >> told"}]"#)
                try await site.run("maintain --once")
                #expect(await site.pods(on: "worker-1").isEmpty)
                #expect(await !site.isOutOfService("worker-1"))
                #expect(try site.scratch.text("told").contains("worker-1 is powered off"))
            }
        }

        @Test func `the agent frees the pods of a dead machine too`() async throws {
            try await withDeadNode { site, _ in
                try await setSSHHost(at: Self.unreachableAddress, site)
                try site.configure(#"deadMachines: {offCheck: 'test "$NODE" = worker-1', after: 1s}"#)
                try site.configure("orders: {from: orders, signers: signers}")
                try await site.run("agent --once")
                #expect(await site.pods(on: "worker-1").isEmpty)
            }
        }

        @Test func `a new pod knows how many nodes were freed today`() async throws {
            try await withDeadNode { site, _ in
                try await setSSHHost(at: Self.unreachableAddress, site)
                try site.configure("deadMachines: {offCheck: 'true', after: 1s}")
                var pod = site.tool
                pod.variables["KUBERNETES_SERVICE_HOST"] = "127.0.0.1"
                try await pod.run("maintain --once --state-dir first".unwrapped).says("worker-1 is powered off")
                try await pod.run("maintain --once --state-dir second".unwrapped).ends(.exited(0))
                #expect(try site.scratch.text("second/maintenance/machines.json").contains(#""node":"worker-1""#))
            }
        }

        /// Leaves `worker-1` cordoned and tainted, as a killed drain does.
        private func leaveMarked(_ site: APIOnlyFixture, by owner: FakeAPIJSONValue? = nil) async throws {
            try await site.run("cordon worker-1")
            let person = try #require(await site.annotations(of: "worker-1")["evenkeel.io/cordoned-by"])
            let taint: FakeAPIJSONValue = ["key": .string(Self.taint), "value": "nodeshutdown", "effect": "NoExecute"]
            await site.annotate("worker-1", ["evenkeel.io/out-of-service-by": owner ?? person])
            await site.patch("worker-1", ["spec": ["taints": [taint]]])
        }

        @Test func `uncordon removes a killed drain's taint even without a cordon, and reports another's taint`()
            async throws
        {
            try await APIOnlyFixture.with { site in
                try await leaveMarked(site)
                try await site.run("doctor", exits: nil).prints("out-of-service-taint")
                try await site.run("uncordon worker-1")
                #expect(await !site.isOutOfService("worker-1"))

                try await leaveMarked(site)
                await site.cordon("worker-1", false)
                try await site.run("uncordon worker-1")
                #expect(await !site.isOutOfService("worker-1"))

                try await leaveMarked(site, by: "kim@desk")
                try await site.run("uncordon worker-1", exits: 1).prints("kubectl taint node worker-1 \(Self.taint)-")
                #expect(await site.isOutOfService("worker-1"))
                #expect(await site.cordoned().isEmpty)
            }
        }

        @Test func `uncordon removes the marks of a run from a node that kubectl has uncordoned`() async throws {
            let marks = [
                "evenkeel.io/cordoned-by": "run-1", "evenkeel.io/kept-from-scale-down": "true",
                "karpenter.sh/do-not-disrupt": "true", "cluster-autoscaler.kubernetes.io/scale-down-disabled": "true",
            ]
            try await APIOnlyFixture.with { site in
                await site.annotate("worker-1", FakeAPIJSONValue(marks))
                try await site.run("uncordon worker-1").prints("removed the taints and annotations left by run-1")
                let left = await site.annotations(of: "worker-1")
                #expect(marks.keys.allSatisfy { left[$0] == nil })
            }
        }
    }
}
