import Foundation
import Subprocess
import Testing

extension UnattendedTests {
    /// Tests orders that replace the agent's own executable.
    struct AgentSelfUpdateTests {
        private func starts(_ site: SSHClusterFixture) -> [String] { site.scratch.lines("next.log") }

        @Test func `a new program that reports back replaces the agent and continues with its orders`() async throws {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try await site.plan()
                try site.writeProgram()
                try await site.orderSelfUpdate()
                try await site.pollOnce().says("switched to the new binary")
                let commands = starts(site).map { $0.replacing(" --state-dir state", with: "") }
                #expect(commands == ["--version", "agent --once --trial", "agent --once"])
                try await site.order("orders/2.order")
                try await site.finish(SSHClusterFixture.pollOnce)
                #expect(starts(site).last == SSHClusterFixture.pollOnce)
            }
        }

        @Test(arguments: [true, false])
        func `a run order with a new program is executed by that program or not at all`(isGood: Bool) async throws {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try await site.plan()
                try isGood ? site.writeProgram() : site.writeProgram("exit 3")
                try await site.order("1.order", "plan.json --program next")
                try await site.run("bundle 1.order --file orders/1.bundle")
                #expect(try await site.pollOnce().errors.contains("keeping the old binary") != isGood)
                #expect(site.maintainedNodes == (isGood ? SSHClusterFixture.workers : []))
                let before = starts(site)
                #expect(before.last == (isGood ? SSHClusterFixture.pollOnce : "--version"))
                try await site.pollOnce()
                #expect(starts(site).count - before.count == (isGood ? 1 : 0))
            }
        }

        @Test(arguments: [
            ("exit 3", "failed to start"),
            (#"case $1 in agent) exit 3;; esac; exec "$PROGRAM" "$@""#, "the new binary failed"),
            (#"case $1 in agent) sleep 600;; esac; exec "$PROGRAM" "$@""#, "did not write a status report within 2 s"),
        ])
        func `the old program stays where the new one does not report`(body: String, reason: String) async throws {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try site.writeProgram(body)
                try await site.orderSelfUpdate(within: "2s")
                try await site.pollOnce().says(reason, "keeping the old binary")
                let before = starts(site)
                try await site.pollOnce()
                #expect(starts(site) == before)
                try await site.overview("--output json").prints(#""serial" : 1"#)
            }
        }

        @Test func `the agent service continues as the new program, and stops on SIGTERM`() async throws {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try site.writeProgram()
                try await site.orderSelfUpdate()
                var begun = 0
                let result = try await site.tool.run(["agent", "--state-dir", "state"], with: .terminate) { line in
                    if line.contains("polling for orders every") { begun += 1 }
                    return begun == 2
                }
                result.ends(.exited(0)).says("switched to the new binary")
                #expect(starts(site).last == "agent --state-dir state")
            }
        }

        @Test func `a program that was modified in transit is never started`() async throws {
            try await SSHClusterFixture.takingOrders(allowsPrograms: true) { site in
                try site.writeProgram()
                try await site.orderSelfUpdate()
                try site.scratch.replace("exec", with: "EXEC", in: "orders/1.bundle")
                try await site.pollOnce().says("differs from the one that was signed")
                #expect(starts(site).isEmpty)
            }
        }

        @Test func `a new program comes through a Git branch, too`() async throws {
            try await SSHClusterFixture.takingOrders(from: "box.git", allowsPrograms: true) { site in
                try site.writeProgram()
                try await site.order("1.order", "--action renew --program \(site.scratch.path("next"))")
                try await site.run("bundle 1.order --file work/1.bundle")
                try await site.pushOrders()
                try await site.pollOnce().says("switched to the new binary")
                let left = try site.scratch.names(in: "state/agent/repository-bundles")
                #expect(left.filter { $0.hasSuffix(".bundle") } == [])
            }
        }
    }
}
