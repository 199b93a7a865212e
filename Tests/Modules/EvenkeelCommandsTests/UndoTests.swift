import Foundation
import Simulation
import Testing

extension SSHClusterFixture {
    /// Plans a step that changes a node, and a second step that fails there without a change. Halts the run at that node.
    fileprivate func fail(undo: String?) async throws -> EvenkeelProcess.CommandOutput {
        let undoLine = undo.map { "    undo: '\($0)'\n" } ?? ""
        try scratch.write(
            try scratch.text("count.yaml") + undoLine + "  - {name: test, verify: 'false'}\n",
            to: "count.yaml"
        )
        try await plan()
        return try await run("run plan.json --quiet --state-dir s", exits: 4)
    }

    /// Like ``fail(undo:)``, but the node stays as it is.
    fileprivate func halt(undo: String?) async throws -> (node: String, run: EvenkeelProcess.CommandOutput) {
        try configure("policy: {onFailure: hold}")
        let result = try await fail(undo: undo)
        return (try #require(await cordoned().first), result)
    }
}

extension EndToEndTests {
    /// Tests `evenkeel undo`, and the advice of a halted run that leads to it.
    struct UndoTests {
        @Test func `by default a failed node is rolled back, and no form of the halt advises a resume`() async throws {
            try await SSHClusterFixture.with { site in
                try site.configure("hooks: [{on: [halted], command: 'cat >hook.json'}]")
                let cause = "steps \u{201C}count\u{201D}, \u{201C}test\u{201D}"
                try await site.fail(undo: #": > "$SERVICED""#).complains(cause, "rolled back and in service").omits(
                    "evenkeel undo"
                )
                await site.expectMaintained([])
                let status = try await site.status("--state-dir s")
                #expect(status.at("next") == "evenkeel abort --state-dir s" && status.at("likelyCause").string == cause)
                let message = try site.scratch.text("hook.json")
                #expect(message.contains("\(cause); next: `evenkeel abort --state-dir s`"))
            }
        }

        @Test func `the command of the halt returns the failed node to service, and the run stays halted`() async throws
        {
            try await SSHClusterFixture.with { site in
                let (node, halt) = try await site.halt(undo: #": > "$SERVICED""#)
                let command = "undo \(node) --state-dir s"
                halt.complains(
                    "\u{201C}count\u{201D}",
                    "likely cause",
                    "`evenkeel \(command)`"
                )
                try await site.run("status --state-dir s", exits: 4).prints(
                    "Likely cause",
                    "the same change to the remaining nodes",
                    "evenkeel \(command)"
                )
                try await site.run("undo \(SSHClusterFixture.bystander) --state-dir s", exits: 1).complains(
                    "cannot undo"
                )

                try await site.run(command).prints("\(node) was rolled back")
                    .says("rolled back and uncordoned", "is still halted", "evenkeel abort --state-dir s")
                await site.expectMaintained([])
                let status = try await site.status("--state-dir s")
                #expect(status.at("state") == "halted" && status.at("stoppedBy") == "failure")
                #expect(status.at("nodesDone").integer == 0)
                let report = try await site.run("report --state-dir s --output json").json
                #expect(report.at("totals.returned").integer == 0)

                try await site.run("abort --state-dir s")
                try await site.run(command, exits: 1).complains("works only on a halted run")
            }
        }

        @Test func `exec and undo work while the API is down, and the node returns when it is back`() async throws {
            try await SSHClusterFixture.with { site in
                let (node, _) = try await site.halt(
                    undo: #"cd "$(dirname "$SERVICED")"; : >serviced; cp working kubeconfig"#
                )
                let working = try site.scratch.text("kubeconfig")
                try site.scratch.write(working, to: "working")
                try site.scratch.write(working.replacing(/127\.0\.0\.1:\d+/, with: "127.0.0.1:1"), to: "kubeconfig")

                try await site.run("exec --node \(node) --state-dir s -- echo alive").prints("alive")
                try await site.run("undo \(node) --state-dir s").says("rolling back \(node) over SSH first").prints(
                    "\(node) was rolled back and is in service again"
                )
                await site.expectMaintained([])
            }
        }

        @Test func `a step without an undo is named, and the node stays as it is`() async throws {
            try await SSHClusterFixture.with { site in
                let (node, halt) = try await site.halt(undo: nil)
                halt.complains("details: `evenkeel status --state-dir s`").omits("evenkeel undo")
                try await site.run("status --state-dir s", exits: 4).prints("Cannot roll back \(node)", "no undo")
                    .omits("evenkeel undo")
                try await site.run("undo \(node) --state-dir s", exits: 1).complains("\u{201C}count\u{201D}", "no undo")
                #expect(await site.cordoned() == [node])
                #expect(try await site.status("--state-dir s").at("sessions").items.count == 1)
            }
        }

        @Test func `a node whose undo script fails stays cordoned, with the exit code of a halt`() async throws {
            try await SSHClusterFixture.with { site in
                let (node, _) = try await site.halt(undo: "exit 9")
                let result = try await site.run("undo \(node) --state-dir s --output json", exits: 4)
                #expect(try result.says("\(node) is still out of service after the undo").json.at("inService") == false)
                #expect(await site.cordoned() == [node])
            }
        }

        @Test func `without a terminal, a resume after a change of the playbook names the way to a new plan`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                _ = try await site.halt(undo: nil)
                try site.scratch.replace("'false'", with: "'true'", in: "count.yaml")
                try await site.run("resume --state-dir s", exits: 4)
                    .says("`evenkeel abort --state-dir s`, then plan again", "halted safely")
            }
        }
    }
}
