import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Runs `evenkeel run` as a process against the fake API server and a real sshd.
    struct RunTests {
        @Test func `every node is maintained once and uncordoned, as events, history and reports show`() async throws {
            try await SSHClusterFixture.planned(isBystanderCordoned: true) { site in
                let result = try await site.finish("run plan.json --output json")
                #expect(
                    await site.cordoned() == [SSHClusterFixture.bystander],
                    "what somebody else has cordoned stays so"
                )
                #expect(result.errorLines.last?.hasSuffix("finished") == true, result.transcript)
                // The report is the only thing on standard output.
                let totals = try result.json.at("totals")
                #expect(totals.at("nodes") == 4 && totals.at("returned") == 4 && totals.at("secondsBelowBudget") == 0)
                for reason in ["MaintenanceStarted", "MaintenanceDrained", "MaintenanceFinished"] {
                    let nodes = await site.events(reason).compactMap { $0.at("involvedObject.name").string }
                    #expect(nodes.sorted() == SSHClusterFixture.workers, "\(reason)")
                }
                try await site.finish("run plan.json").says("already completed this plan")
                try await expectHistory(site)
                try await expectReports(site)
            }
        }

        private func expectHistory(_ site: SSHClusterFixture) async throws {
            try await site.run("history").prints("finished", "4 of 4")
            try await site.run("history show worker-1").omits("worker-2:")
                .prints("started by ops@", "worker-1: cordoned", "worker-1: uncordoned", "now: done", "plan ")
            let run = try #require(try await site.status().at("run").string)
            try await site.run("history show \(run) --output json").prints("worker-2: cordoned")
            try await site.run("history show nobody", exits: 1).complains()
        }

        private func expectReports(_ site: SSHClusterFixture) async throws {
            try site.configure("objectives: [{workload: shop/*, availability: 99.9%}]")
            let report = "report --state-dir \(SSHClusterFixture.record) --output"
            let version = try await site.run("--version").output.split(separator: "\n").map(String.init)
            let single = try await site.run("\(report) json").json
            #expect(single.at("releases").strings == version && single.at("madeBy").string == version.first)
            let period = try await site.run("\(report) json --last 1h").json
            #expect(period.at("changes.services") == 4 && period.at("totals.secondsObserved").doubleOrNaN > 0)
            #expect(period.at("nodes.node").strings == SSHClusterFixture.workers)
            #expect(period.at("objectives.workload").strings == ["shop/*"])
            #expect(try await site.run("\(report) csv --last 1h").output.hasPrefix("cluster,from,to,scope,"))
            #expect(try await site.run("\(report) openmetrics --last 1h").output.hasSuffix("\n# EOF\n"))
            let page = try await site.run("\(report) html --language ko")
            #expect(page.output.hasPrefix("<!doctype html>\n<html lang=\"ko\">"))
        }

        @Test func `a plan uses the durations of earlier runs, also from an imported history`() async throws {
            try await SSHClusterFixture.with { site in
                func reckoning(_ options: String = "") async throws -> String {
                    let plan = try await site.run(
                        "plan maintenance \(SSHClusterFixture.selection) --verbose \(options)"
                    )
                    return plan.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
                }
                let defaults = "and the longest node maintenance about"
                for clue in [defaults, "earlier runs on 4 nodes"] {
                    let text = try await reckoning()
                    #expect(text.contains(defaults) && text.contains(clue), "\(text)")
                    try await site.plan()
                    #expect(try await site.finish("run plan.json --quiet").prints("worker-1").errors == "")
                    try site.scratch.remove("serviced")
                }
                let carry =
                    #""$0" history export --state-dir \#(SSHClusterFixture.record) | "$0" history import - --state-dir here"#
                #expect(try await site.shell(carry).output.hasPrefix("import complete; here now contains 2 runs, "))
                let measured = try await reckoning()
                try site.scratch.remove("state")
                for text in [measured, try await reckoning("--state-dir here")] {
                    #expect(!text.contains(defaults) && text.contains("measured on 8 nodes in earlier runs"), "\(text)")
                }
                try await site.run("plan maintenance --playbook count.yaml --state-dir misspelt")
                    .says("ignores earlier runs, because they cannot be read: no runs are recorded in misspelt/")
            }
        }

        @Test func `neither a run killed at its end nor another cluster of the same name blocks a new run`()
            async throws
        {
            try await SSHClusterFixture.planned { site in
                // The line is printed before the Lease is released. The kill may come before or after the release.
                _ = try await site.tool.run(["run", "plan.json"]) { $0.hasSuffix("finished") }
                try await site.finish("run plan.json")
                // Change the recorded cluster identity to that of another cluster.
                try site.scratch.write("0f0f0f0f-0000\n", to: "\(SSHClusterFixture.record)/cluster")
                try await site.plan()
                try await site.run("run plan.json")
                let folders = try site.scratch.names(in: "state/evenkeel")
                #expect(folders.count == 2 && folders.allSatisfy { $0.hasPrefix("practice") }, "\(folders)")
                try await site.run("run plan.json --state-dir \(SSHClusterFixture.record)", exits: 1)
                    .says("contains runs from another cluster")
            }
        }

        @Test func `a command fails clearly without a run, without a working login, or on the wrong cluster`()
            async throws
        {
            try await SSHClusterFixture.planned { site in
                for command in ["resume", "abort", "pause", "status", "history"] {
                    try await site.run(command, exits: 1).complains("no run")
                }
                func refusal(with file: String, as text: String?) async throws -> EvenkeelProcess.CommandOutput {
                    try site.scratch.move(file, to: "kept")
                    if let text { try site.scratch.write(text, to: file, mode: 0o600) }
                    let result = try await site.run("run plan.json --quiet", exits: 1)
                    try await site.shell("mv kept \(file)")
                    return result.complains("worker-")
                }
                try await refusal(with: "known_hosts", as: "")
                    .says("unknown host key", "SHA256:", "verify the fingerprint", "known_hosts")
                try await refusal(with: "client_key", as: site.scratch.text("stranger_key"))
                    .says("login refused", "authorized_keys")
                try await refusal(with: "client_key", as: nil).says("client_key", "cannot read the private key")
                // Change the node UIDs in the plan, as if it were for another cluster with the same node names.
                let other = try site.scratch.text("plan.json").replacing(/"(worker-\d)" : "[^"]+"/) {
                    #""\#($0.1)" : "other""#
                }
                try site.scratch.write(other, to: "plan.json")
                for command in ["run", "rehearse --quick --runs 1"] {
                    try await site.run("\(command) plan.json", exits: 1).says("the plan is for another cluster")
                }
                await site.expectMaintained([])
            }
        }

        /// Expects that the run halts with one line that names the step, the cordoned node and the next command.
        private func expectHalt(_ site: SSHClusterFixture, because reason: String) async throws {
            let result = try await site.run("run plan.json --quiet", exits: 4)
            result.complains("worker-", "step \u{201C}count\u{201D}", reason, "evenkeel abort", "evenkeel status")
            try await site.run("status", exits: 4).prints("evenkeel resume")
            let cordoned = await site.cordoned()
            #expect(!cordoned.isEmpty && site.maintainedNodes.isEmpty)
            for node in cordoned { result.says(node) }
        }

        @Test func `a failed step is one clear line, and the same plan tries it again`() async throws {
            let script = #"test -e "$(dirname "$SERVICED")/repaired" || { echo the disk is full >&2; exit 3; }"#
            try await SSHClusterFixture.planned(script: "\(script)\n\(SSHClusterFixture.countingScript)") { site in
                try await expectHalt(site, because: "exit status 3")
                try site.scratch.write("", to: "repaired")
                try await site.run("run plan.json")
                await site.expectMaintained()
            }
        }

        @Test(.thorough) func `a step that outlives its timeout is one clear line`() async throws {
            try await SSHClusterFixture.with(script: "tail -f /dev/null", timeout: "1s") { site in
                try await site.plan()
                try await expectHalt(site, because: "timed out after 1s")
            }
        }

        @Test func `a detached run finishes in the background, and status shows a later manual drain`() async throws {
            try await SSHClusterFixture.planned { site in
                try await site.run("run plan.json --detach").says("continues in the background")
                #expect(try await site.finish("status --wait").output.hasPrefix("DONE"))
                let (drained, wayBack) = ("worker-2 was drained by ops@", "evenkeel uncordon worker-2")
                try await site.run("drain worker-2")
                try await site.run("status", exits: nil).prints(drained, wayBack)
                try await site.run("uncordon worker-2")
                try await site.run("status", exits: nil).omits(drained, wayBack)
            }
        }

        @Test func `evenkeel maintain maintains each node once per window, unless it is paused`() async throws {
            try await SSHClusterFixture.with { site in
                try site.configure("maintenance: [{playbook: count.yaml, selector: role!=bystander, windows: []}]")
                try await site.run("maintain --once", exits: 64).says("has no window; specify one")
                try site.scratch.replace("[]", with: #"["daily 00:00-24:00"], paused: true"#, in: "evenkeel.yaml")
                try await site.run("maintain --once")
                #expect(site.maintainedNodes.isEmpty)
                try site.scratch.replace(", paused: true", with: "", in: "evenkeel.yaml")
                for _ in 1...2 { try await site.finish("maintain --once") }
            }
        }
    }
}
