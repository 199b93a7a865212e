import Foundation
import Subprocess
import TestSupport
import Testing

extension RunFeatureTests {
    /// Tests steps on the operator's computer, and steps that run once, with the real program.
    struct OperatorStepTests {
        /// Moves the fixture's step to the operator's computer, and removes the SSH key.
        private func planWithoutSSH(_ site: SSHClusterFixture, adding keys: String = "") async throws {
            try site.scratch.replace("  - name: count\n", with: "  - name: count\n    on: operator\n", in: "count.yaml")
            try site.scratch.replace("steps:\n", with: "\(keys)\nsteps:\n", in: "count.yaml")
            try site.scratch.remove("client_key")
            try await site.plan()
        }

        @Test func `a playbook of such steps needs no SSH, and its output is printed without secrets`() async throws {
            let script = #"echo "$NODE at $NODE_ADDRESS with $TOKEN"; test -s "$KUBECONFIG"; echo "$NODE" >> serviced"#
            try await SSHClusterFixture.with(script: script) { site in
                try site.requireToken("s3cret")
                try await planWithoutSSH(site)
                try await site.finish("run plan.json --input-file secrets")
                    .says("worker-2 | worker-2 at 127.0.78.2 with •••").omits("s3cret")
            }
        }

        @Test func `a script that outlives its killed run is neither started beside itself nor repeated`() async throws
        {
            try await SSHClusterFixture.with(script: "echo started\n\(SSHClusterFixture.waiting)") { site in
                try site.scratch.replace(#"    check: grep -qx "$NODE" "$SERVICED""#, with: "", in: "count.yaml")
                try await planWithoutSSH(site)
                let gate = try StepGate(site.scratch)
                try await site.kill("run plan.json", at: "| started")
                try await site.intervene(
                    with: "resume",
                    at: "blocked by another Evenkeel script that is still running on the machine"
                ) { _ in
                    #expect(site.scratch.lines("begun").count == 1)
                    try gate.open()
                }
                #expect(site.scratch.lines("begun").sorted() == SSHClusterFixture.workers)
                await site.expectDoneOnce()
            }
        }

        @Test func `a takeover with another state home waits for the script of the same account`() async throws {
            try await SSHClusterFixture.with(script: "echo started\n\(SSHClusterFixture.waiting)") { site in
                try site.configure("allowOperatorSteps: true")
                try await planWithoutSSH(site)
                let gate = try StepGate(site.scratch)
                var cron = site.tool
                cron.variables["XDG_STATE_HOME"] = site.scratch.path("other-home")
                try await cron.run(["run", "plan.json"]) { $0.contains("| started") }.ends(.signaled(9))
                await site.releaseLease()
                try await site.intervene(
                    with: "resume \(site.fromCluster())",
                    at: "blocked by another Evenkeel script that is still running on the machine"
                ) { _ in
                    try gate.open()
                }
                #expect(site.scratch.lines("begun").sorted() == SSHClusterFixture.workers)
            }
        }

        @Test func `while the script of a killed task runs, no other run begins, and an abort waits`() async throws {
            let script = "echo has begun; until test -e go -o ! -e count.yaml; do sleep 0.05; done; touch ended"
            try await SSHClusterFixture.with { site in
                try await planWithoutSSH(
                    site,
                    adding: "once: [{name: chart, when: beforeFirstNode, on: operator, run: '\(script)'}]"
                )
                try await site.kill("run plan.json", at: "has begun")
                await site.releaseLease()
                try await site.run("run plan.json --state-dir other", exits: 1).says(
                    "may still be running in the unfinished run run-",
                    " by ops@"
                )
                try await site.intervene(with: "abort", at: "the step's script is still running") { _ in
                    try site.scratch.write("", to: "go")
                }
                #expect(site.scratch.has("ended"))
            }
        }

        @Test func `a step does not run in another folder, and logs has its whole output`() async throws {
            try await SSHClusterFixture.with { site in
                try site.scratch.write(
                    "{name: p, steps: [{name: long, on: operator, run: 'seq -f line-%g. 3000'}]}",
                    to: "book/p.yaml"
                )
                try await site.run("plan maintenance --playbook book/p.yaml --node worker-1 --save plan.json")
                try site.scratch.move("book", to: "moved")
                try await site.run("run plan.json", exits: 1).says("/book does not exist")
                try site.scratch.move("moved", to: "book")
                try await site.run("run plan.json --quiet")
                try await site.run("logs worker-1").prints("long | line-1.").prints("long | line-3000.")
            }
        }

        @Test func `a script is ended at its timeout, and its node stays cordoned`() async throws {
            try await SSHClusterFixture.with(script: SSHClusterFixture.waiting, timeout: "1s") { site in
                try await planWithoutSSH(site)
                let gate = try StepGate(site.scratch)
                let result = try await site.run("run plan.json", exits: nil).says("timed out after 1s")
                #expect(result.status != .exited(0) && site.maintainedNodes.isEmpty)
                #expect(await site.cordoned() == site.scratch.lines("begun"))
                try gate.open()
            }
        }

        @Test func `the plan names a program that this computer lacks`() async throws {
            try await SSHClusterFixture.with { site in
                try await planWithoutSSH(site)
                try site.scratch.replace(
                    "steps:",
                    with: "requires: {programs: no-such-installer}\nsteps:",
                    in: "count.yaml"
                )
                try await site.run("plan maintenance \(SSHClusterFixture.selection)", exits: nil)
                    .prints("no-such-installer").omits("OK ")
            }
        }

        @Test func `steps that run once surround the nodes, and a failed one is tried again by resume`() async throws {
            let once = """
                once:
                  - {name: first, when: beforeFirstNode, on: operator, run: 'echo first >> order'}
                  - {name: last, when: afterLastNode, on: operator, run: 'test -e allowed; echo last >> order'}
                """
            try await SSHClusterFixture.with(script: "echo node >> order\n\(SSHClusterFixture.countingScript)") {
                site in
                try await planWithoutSSH(site, adding: once)
                let failed = try await site.run("run plan.json", exits: nil).says("\u{201C}last\u{201D}: exit status 1")
                #expect(failed.status != .exited(0))
                try site.scratch.write("", to: "allowed")
                try await site.finish()
                #expect(site.scratch.lines("order") == ["first", "node", "node", "node", "node", "last"])
            }
        }
    }
}
