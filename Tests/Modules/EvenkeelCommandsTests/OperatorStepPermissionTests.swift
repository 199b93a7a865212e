import Foundation
import Simulation
import Subprocess
import Testing

extension SSHClusterFixture {
    fileprivate static let key = "allowOperatorSteps: true"

    /// Writes a playbook whose only step runs on the operator's computer, and ends when the file `go` exists.
    fileprivate func writeOperatorPlaybook(timeout: String = "60s") throws {
        let playbook = """
            name: local
            steps:
              - name: run the installer
                on: operator
                timeout: \(timeout)
                check: grep -qx "$NODE" \(scratch.path("serviced"))
                run: |
                  echo "installer has begun"
                  until test -e \(scratch.path("go")) -o ! -d \(scratch.folder); do sleep 0.05; done
                  echo "$NODE" >> \(scratch.path("serviced"))

            """
        try scratch.write(playbook, to: "count.yaml")
    }

    /// Starts a run, and kills it while the step of the first node is running.
    fileprivate func killAmidOperatorStep(state: String, timeout: String = "60s") async throws {
        try writeOperatorPlaybook(timeout: timeout)
        try await plan("--max-out 1")
        try await kill("run plan.json --verbose --state-dir \(state)", at: "installer has begun")
            .says("runs code on this host, with access to your keys (steps: \u{201C}run the installer\u{201D})")
    }

    fileprivate var colleague: EvenkeelProcess {
        var tool = tool
        tool.variables["USER"] = "kim"
        return tool
    }
}

extension RunFeatureTests {
    /// Tests when a playbook from the cluster or from an order may run steps on the operator's computer.
    struct OperatorStepPermissionTests {
        @Test func `a takeover needs the local key, and the same account does not wait for the timeout`() async throws {
            try await SSHClusterFixture.with { site in
                try await site.killAmidOperatorStep(state: "a")
                await site.releaseLease()
                let writes = await site.writes()
                for command in ["resume", "abort"] {
                    try await site.run("\(command) --from-cluster --state-dir b", exits: 1)
                        .says("run the installer", SSHClusterFixture.key)
                }
                try await site.run("resume --state-dir b", exits: 1).says("no local run found")
                #expect(await site.writes() == writes)
                try site.configure(SSHClusterFixture.key)
                try site.scratch.write("", to: "go")
                try await site.run("resume --from-cluster --state-dir b", exits: 1).says(
                    "with access to the operator's keys"
                )
                try await site.finish("resume \(site.fromCluster()) --state-dir b")
            }
        }

        @Test func `another account is refused while the old script may run, and is told when it will work`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.configure(SSHClusterFixture.key)
                try await site.killAmidOperatorStep(state: "a", timeout: "1h")
                for command in ["resume", "abort"] {
                    let result = try await site.colleague.run(
                        "\(command) \(site.fromCluster()) --state-dir b".unwrapped
                    )
                    result.ends(.exited(1)).says("may still be running at ops@", "the run was not taken over")
                    let time = try #require(result.errors.firstMatch(of: /Retry after (\S{19})/))
                    let end = try Date(String(time.1) + "Z", strategy: .iso8601)
                    #expect((3500...3600).contains(end.timeIntervalSinceNow), result.transcript)
                }
                try await site.run("resume --state-dir b", exits: 1).says("no local run found")
            }
        }

        @Test func `on a terminal, a takeover asks whether a step that runs once has ended on the old computer`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.configure(SSHClusterFixture.key)
                let wait = "until test -e go -o ! -e count.yaml; do sleep 0.05; done"
                let once =
                    "once: [{name: chart, when: beforeFirstNode, on: operator, run: 'echo has begun; \(wait)'}]\n"
                try site.scratch.replace("steps:\n", with: once + "steps:\n", in: "count.yaml")
                try await site.plan()
                try await site.kill("run plan.json --verbose --state-dir a", at: "has begun")
                await site.releaseLease()
                // The first answer approves the playbook.
                func takeOver(answer: String) async throws -> EvenkeelProcess.CommandOutput {
                    let command = "$0 resume --from-cluster --state-dir b"
                    return try await site.colleague.shell(
                        #"printf 'y\n\#(answer)\n' | script -qec "\#(command)" /dev/null"#
                    )
                }
                try await takeOver(answer: "n").prints(
                    "\u{201C}chart\u{201D} may still be running",
                    "the run was not taken over"
                )
                #expect(site.maintainedNodes.isEmpty)
                try site.scratch.write("", to: "go")
                try await takeOver(answer: "y").prints("Has the earlier attempt finished?").ends(.exited(0))
                await site.expectMaintained()
            }
        }

        @Test func `another account takes over at once if no step was running`() async throws {
            try await SSHClusterFixture.with { site in
                try site.configure(SSHClusterFixture.key)
                try site.writeOperatorPlaybook(timeout: "1h")
                try site.scratch.write("", to: "go")
                try await site.plan("--max-out 1")
                try await site.run("run plan.json --until-wave 1 --state-dir a")
                try await site.colleague.run("resume \(site.fromCluster()) --state-dir b".unwrapped).ends(.exited(0))
                await site.expectMaintained()
            }
        }

        @Test func `an order waits for the site's key, and so does each later resume by the agent`() async throws {
            try await SSHClusterFixture.takingOrders { site in
                try site.writeOperatorPlaybook()
                try site.scratch.write("", to: "go")
                try await site.plan("--max-out 1")
                try await site.order("orders/1.order")
                try await site.run("order show orders/1.order")
                    .prints("operator's keys (steps: \u{201C}run the installer\u{201D})", SSHClusterFixture.key)
                try await site.pollOnce().says("refused 1.order:", SSHClusterFixture.key)
                try await site.overview().prints("needs attention")
                #expect(site.maintainedNodes.isEmpty)

                try await site.run("run plan.json --until-wave 1 --state-dir state")
                try await site.order("orders/2.order", "--action resume --serial 2")
                try await site.pollOnce().says("the playbook for the run has steps that run on this host")
                #expect(site.maintainedNodes.count == 1)

                try site.configure(SSHClusterFixture.key)
                try await site.order("orders/3.order", "--action resume --serial 3")
                try await site.finish(SSHClusterFixture.pollOnce)
            }
        }

        @Test func `a standing order with only a check on the agent's computer runs nothing without the key`()
            async throws
        {
            try await SSHClusterFixture.takingOrders { site in
                let check = "preflight: [{name: look, on: operator, run: touch \(site.scratch.path("looked"))}]\n"
                try site.scratch.replace("steps:\n", with: check + "steps:\n", in: "count.yaml")
                try site.configure(#"windows: ["daily 00:00-24:00"]"#)
                let entry = "maintenance: [{playbook: count.yaml, selector: role!=bystander}]\n"
                try site.scratch.write(entry + SSHClusterFixture.key + "\n", to: "patches.yaml")
                try await site.run("order make patches.yaml --action maintain --cluster-id a --serial 1 -o x", exits: 1)
                    .says("must contain only a `maintenance` section")
                try site.scratch.write(entry, to: "patches.yaml")
                try await site.order("orders/1.order", "patches.yaml --action maintain")
                try await site.pollOnce().says("refused 1.order:", "\u{201C}look\u{201D}")
                #expect(!site.scratch.has("looked") && site.maintainedNodes.isEmpty)
                try site.configure(SSHClusterFixture.key)
                try await site.finish(SSHClusterFixture.pollOnce)
                #expect(site.scratch.has("looked"))
            }
        }
    }
}
