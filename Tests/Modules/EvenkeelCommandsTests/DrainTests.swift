import ClusterModel
import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Runs `evenkeel drain`, `cordon`, `uncordon` and `lock` as processes against the fake API server.
    struct DrainTests {
        @Test(arguments: [true, false])
        func `a drain evicts a primary only after its switchOver`(succeeds: Bool) async throws {
            let cluster = SSHClusterFixture.cluster(database: ["evenkeel.io/role": "primary"])
            try await APIOnlyFixture.with(cluster: cluster) { site in
                let pod = await site.send("GET", "/api/v1/namespaces/data/pods/postgres-0")
                let node = try #require(pod.at("spec.nodeName").string)
                try site.configure("switchOver: {command: 'echo $POD >>switched; \(succeeds)'}")
                try await site.run("drain \(node) --timeout 3s", exits: succeeds ? 0 : 4)
                #expect(site.scratch.lines("switched").first == "postgres-0")
                #expect(await site.writes().contains { $0.hasSuffix("postgres-0/eviction") } == succeeds)
            }
        }

        @Test
        func
            `a dry run predicts each eviction, and a drain empties and cordons the node for the user`()
            async throws
        {
            try await APIOnlyFixture.with { site in
                await site.setServerVersion(Version(major: 1, minor: 36, patch: 0))
                for command in ["cordon", "drain", "uncordon"] {
                    try await site.run("\(command) worker-9", exits: 64).says("worker-9")
                }
                let pods = await site.pods(on: "worker-1")
                let forecast = try await site.run("drain worker-1 --dry-run --output json").json.at("pods")
                #expect(forecast.at("pod").strings.map { $0.replacing(/.*\//, with: "") }.sorted() == pods)
                #expect(forecast.at("fate").items.allSatisfy { $0 == "evicted" })
                #expect(forecast.at("to").items.allSatisfy { $0.string?.hasPrefix("worker-") == true })
                #expect(await site.writes().isEmpty)

                let drained = try await site.run("drain worker-1 --output json").json
                #expect(drained.at("podsGone").array?.count == pods.count)
                #expect(await site.pods(on: "worker-1").isEmpty)
                #expect(await site.cordoned() == ["worker-1"])
                let owner = await site.annotations(of: "worker-1")["evenkeel.io/cordoned-by"]?.string
                #expect(owner?.hasPrefix("ops@") == true)
                let web = await site.send("GET", "/apis/apps/v1/namespaces/shop/deployments/web")
                #expect(web.at("status.readyReplicas") == 3)
                #expect(
                    await site.send("GET", SSHClusterFixture.lease).at("spec.holderIdentity").string?.isEmpty != false
                )
                #expect(await !site.writes().contains { $0.hasSuffix("/status") }, "no conditions before 1.37")
            }
        }

        @Test func `a report lists a manual drain as a run, and how long the node was out of service`() async throws {
            try await SSHClusterFixture.with { site in
                for line in ["drain worker-2", "uncordon worker-2", "cordon worker-3", "uncordon worker-3"] {
                    try await site.run("\(line) --state-dir state")
                }
                let work = try await site.run("report --last 1h --output json --state-dir state").json
                #expect(work.at("runs.purpose") == ["drain worker-2"])
                #expect(work.at("nodes.node") == ["worker-2", "worker-3"])
                #expect(work.at("nodes.services") == [1, 0])
                #expect(work.at("nodes.secondsOutOfService").items.allSatisfy { (0.01..<600).contains($0.doubleOrNaN) })
            }
        }

        @Test func `an obstacle is reported before any change, and a waiver overrides it`() async throws {
            let bare: FakeAPIJSONValue = [
                "apiVersion": "v1", "kind": "Pod", "metadata": ["name": "debug", "namespace": "shop"],
                "spec": ["nodeName": "worker-1", "containers": [["name": "c", "image": "i"]]],
            ]
            try await APIOnlyFixture.with { site in
                await site.send("PATCH", SSHClusterFixture.databaseBudget, ["spec": ["maxUnavailable": 0]])
                try await site.run("drain worker-1 --dry-run", exits: 3).prints("data/postgres", "Fix before draining:")
                await site.send("PATCH", SSHClusterFixture.databaseBudget, ["spec": ["maxUnavailable": 1]])
                await site.send("POST", "/api/v1/namespaces/shop/pods", bare)
                try await site.run("drain worker-1", exits: 3).prints("shop/debug", "BLOCKED")
                #expect(await site.cordoned().isEmpty)
                #expect(await !site.writes().contains { $0.contains("eviction") })
                try await site.run("drain worker-1 --waive 'bare-pod shop/debug until 2099-12-24: nobody needs it'")
                #expect(await site.pods(on: "worker-1").isEmpty)
            }
        }

        /// Adds a finalizer to a pod on `worker-1`, and calls `body` with the pod's name.
        private func withHeldPod(_ body: (APIOnlyFixture, String) async throws -> Void) async throws {
            try await APIOnlyFixture.with { site in
                let pod = try #require(await site.pods(on: "worker-1").first { $0.hasPrefix("cart") })
                await site.hold(pod)
                try await body(site, pod)
            }
        }

        @Test func `a drain that times out uncordons the node and names the blocking pod and the reason`() async throws
        {
            try await withHeldPod { site, pod in
                let last = try await site.run("drain worker-1 --timeout 3s", exits: 4).errorLines.last ?? ""
                #expect(last.contains(pod) && last.contains("example.com/hold"), "\(last)")
                #expect(await site.cordoned().isEmpty)
            }
        }

        @Test func `the reason of a drain is in the status and on the Node until the uncordon`() async throws {
            try await SSHClusterFixture.with { site in
                func annotation() async -> String? {
                    await site.send("GET", "/api/v1/nodes/worker-2")[
                        "metadata",
                        "annotations",
                        "evenkeel.io/drain-reason"
                    ]?.string
                }
                try await site.run("drain worker-2 --reason OPS-412")
                #expect(await annotation() == "OPS-412")
                try await site.run("status").prints("worker-2", "OPS-412")
                try await site.run("uncordon worker-2")
                #expect(await annotation() == nil)
            }
        }

        @Test func `a node that is NotReady is uncordoned only by force`() async throws {
            try await SSHClusterFixture.with { site in
                try await site.run("cordon worker-2")
                await site.setReady("worker-2", false)
                try await site.run("uncordon worker-2", exits: 1).says("NotReady", "--force")
                #expect(await site.cordoned() == ["worker-2"])
                try await site.run("uncordon worker-2 --force")
                #expect(await site.cordoned().isEmpty)
            }
        }

        @Test func `only its owner undoes a cordon, and a drain does not take over an existing cordon`() async throws {
            try await APIOnlyFixture.with { site in
                await site.cordon("worker-1")
                try await site.run("drain worker-1")
                #expect(await site.pods(on: "worker-1").isEmpty)
                try await site.run("uncordon worker-1", exits: 1)
                #expect(await site.cordoned() == ["worker-1"])
                try await site.run("uncordon worker-1 --owner nobody")
                try await site.run("cordon worker-1 worker-2 --dry-run")
                #expect(await site.cordoned().isEmpty)

                try await site.run("cordon worker-1 worker-2")
                await site.annotate("worker-2", ["evenkeel.io/cordoned-by": "run-1"])
                let result = try await site.run("uncordon worker-1 worker-2 --output json", exits: 1).says("worker-2")
                #expect(try result.json.at("nodes.changed") == [true, false])
                #expect(await site.cordoned() == ["worker-2"])
            }
        }

        @Test func `nothing is changed while another run holds the lock, until the lock is broken`() async throws {
            let now = "\(SSHClusterFixture.now)".replacing("Z", with: "000Z")
            let lease: FakeAPIJSONValue = [
                "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": ["name": "evenkeel"],
                "spec": [
                    "holderIdentity": "run-7 kim@desk 60ca276c", "leaseDurationSeconds": 3600, "renewTime": "\(now)",
                ],
            ]
            try await APIOnlyFixture.with { site in
                await site.send("POST", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", lease)
                try await site.run("lock show", exits: nil).prints("run-7 kim@desk 60ca276c holds the cluster lock")
                for command in ["cordon", "drain"] { try await site.run("\(command) worker-1", exits: 1).says("run-7") }
                #expect(await site.cordoned().isEmpty)
                for other in ["run-8", "run", "kim@desk"] {
                    try await site.run("lock break --holder \(other)", exits: 1)
                }
                try await site.run("lock break --holder run-7")
                try await site.run("lock show").prints("no run is active")
                try await site.run("cordon worker-1")
            }
        }

        @Test(.thorough) func `a drain whose lock is broken stops without another eviction`() async throws {
            try await withHeldPod { site, _ in
                async let drain = site.run("drain worker-1 --timeout 60s", exits: 1)
                while await site.cordoned().isEmpty { try await Task.sleep(for: .milliseconds(10)) }
                await site.send("PATCH", SSHClusterFixture.lease, ["spec": ["holderIdentity": "run-thief"]])
                try await drain.says("run-thief")
                #expect(await site.cordoned() == ["worker-1"])
            }
        }
    }
}
