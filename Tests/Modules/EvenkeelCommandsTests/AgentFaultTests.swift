import Foundation
import Simulation
import Subprocess
import Testing

extension UnattendedTests {
    /// Tests how the agent handles attacks and accidents at a remote site without user access.
    struct AgentFaultTests {
        /// A step that takes a second on the first node.
        private static let slow =
            #"\#(SSHClusterFixture.countingScript); test "$(wc -l < "$SERVICED")" -gt 1 || sleep 1"#

        @Test func `symlinks, pipes, huge files and a clock that was ahead do not block the agent for good`()
            async throws
        {
            let oddities = """
                cd orders && ln -s /dev/zero 1.order && ln -s /dev/zero 1.bundle && mkfifo 2.order && mkfifo 2.bundle &&
                truncate --size 1T 3.order && truncate --size 1T 3.bundle && mkdir 4.order
                """
            try await SSHClusterFixture.takingOrders { site in
                try await site.shell(oddities)
                #expect(try await site.pollOnce().errors == "")
                try await site.order("orders/5.order", "--action check")
                try site.scratch.replace(
                    /"latest":[0-9]+/,
                    with: #""latest":4070908800000"#,
                    in: "state/agent/agent.json"
                )
                try await site.pollOnce().says("--trust-clock")
                try await site.run("\(SSHClusterFixture.pollOnce) --trust-clock").says(
                    "order 1 (action: check), signed by kim, lee"
                )
            }
        }

        @Test func `a standing order starts nothing while the clock is set back, and its plan replaces no record`()
            async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                let entry = "{name: machines, playbook: count.yaml, selector: role!=bystander}"
                try site.scratch.write("maintenance: [\(entry)]", to: "m.yaml")
                try site.configure(#"windows: ["daily 00:00-24:00"]"#)
                try await site.order("state/agent/standing.order", "m.yaml --action maintain")
                try site.scratch.replace(
                    /"latest":[0-9]+/,
                    with: #""latest":4070908800000"#,
                    in: "state/agent/agent.json"
                )
                try await site.run(SSHClusterFixture.pollOnce, exits: nil).says("--trust-clock")
                #expect(site.maintainedNodes.isEmpty)
                try await site.finish("\(SSHClusterFixture.pollOnce) --trust-clock")
                #expect(!site.scratch.has("state/maintenance/machines.json"))
            }
        }

        @Test func `a run continues while the network is down, and is reported when it is back`() async throws {
            try await SSHClusterFixture.takingOrders(from: "box.git", script: Self.slow) { site in
                try await site.plan()
                try await site.order("work/1.order")
                try await site.pushOrders()
                async let away = site.pollOnce(exits: 1)
                try await site.waitForFirstMaintenance()
                try site.scratch.move("box.git", to: "gone.git")
                try await away.says("git")
                #expect(site.maintainedNodes == SSHClusterFixture.workers)
                try site.scratch.move("gone.git", to: "box.git")
                try await site.finish(SSHClusterFixture.pollOnce)
                try await site.overview().prints("finished, 4 of 4 nodes")
            }
        }

        @Test(arguments: [SSHClusterFixture.pollOnce, "agent --state-dir state"])
        func `a terminated agent halts the run first, and the next agent resumes it`(agent: String) async throws {
            try await SSHClusterFixture.takingOrders(script: Self.slow) { site in
                try await site.plan()
                try await site.order("orders/1.order")
                let ended = try await site.tool.run(agent.unwrapped, with: .terminate) { _ in
                    try await site.waitForFirstMaintenance()
                    return true
                }
                ended.ends(.exited(0)).says("halting the run safely")
                #expect(try await site.status("--state-dir state").at("state") == "paused")
                #expect((1..<SSHClusterFixture.workers.count).contains(site.maintainedNodes.count))
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }

        @Test func `an agent that lost its state rejects old orders, and a new order gets the site's secrets`()
            async throws
        {
            try await SSHClusterFixture.takingOrders(
                script: #"[ "$TOKEN" = wolves ] && \#(SSHClusterFixture.countingScript)"#
            ) { site in
                try site.requireToken("wolves")
                try await site.plan()
                try site.configure("secrets: secrets")
                try await site.order("orders/1.order")
                try await site.finish(SSHClusterFixture.pollOnce)
                try site.scratch.remove("state", "serviced")
                try await site.pollOnce().says("To run it anyway, create the order again with `--serial 2`")
                #expect(site.maintainedNodes.isEmpty)
                try await site.order("orders/2.order", "plan.json --serial 2")
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }

        @Test func `an outdated plan is rejected with the reason and a snapshot of the cluster`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.plan()
                try await site.order("orders/1.order")
                await site.delete("worker-4")
                try await site.pollOnce()
                try await site.overview().prints("no longer in the cluster")
                #expect(try site.snapshots().count == 1 && site.maintainedNodes.isEmpty)
            }
        }

        @Test func `a snapshot that cannot be taken is reported with its reason, and not tried again`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try await site.order("orders/1.order", "--action check")
                // A folder at this path makes writing the name map fail.
                try site.scratch.makeFolder("state/agent/names-2.tsv")
                try await site.pollOnce()
                try await site.overview().prints("customer-a needs attention: snapshot: ")
                try await site.pollOnce()
                #expect(try site.snapshots() == [])
            }
        }
    }
}
