import Foundation
import Simulation
import Subprocess
import TestSupport
import Testing

extension SSHClusterFixture {
    /// Writes settings with short timeouts, and returns the command line that uses them.
    fileprivate func withShortTimeouts(_ line: String = "run plan.json") throws -> String {
        let timeouts = "timeouts: {drain: 3s, nodeReady: 2s, recover: 3s}\n"
        try scratch.write(try scratch.text("evenkeel.yaml") + timeouts, to: "impatient.yaml")
        return "\(line) --config impatient.yaml"
    }

    /// Runs `body` after a run was killed while its first node was out of service.
    fileprivate static func killed(
        isBystanderCordoned: Bool = false,
        _ body: (SSHClusterFixture) async throws -> Void
    ) async throws {
        try await planned(isBystanderCordoned: isBystanderCordoned) { site in
            try await site.kill("run plan.json", at: "drained")
            try await body(site)
        }
    }

    /// Expects that each command fails with `clue`, and that the cordons do not change.
    fileprivate func expectRefusal(by commands: String..., saying clue: String, isOneLine: Bool = true) async throws {
        let held = await cordoned()
        for command in commands {
            let result = try await run(command, exits: 1).says(clue)
            if isOneLine { result.complains() }
        }
        #expect(await cordoned() == held)
    }

    fileprivate func finishFromCluster() async throws {
        await releaseLease()
        try await finish("resume \(fromCluster()) --state-dir anew")
    }
}

extension EndToEndTests {
    /// Tests the procedures in `docs/operations.md` and `docs/troubleshooting.md` with the built program. Most tests
    /// are named after a heading there. `ExecutionTests` covers long procedures in virtual time.
    @Suite(.thorough) struct OperationsTests {
        // MARK: Stopping a run

        @Test(arguments: [Signal.interrupt, .terminate, .terminalClosed])
        func `a signal uncordons nodes that are only drained, and resume continues`(signal: Signal) async throws {
            try await SSHClusterFixture.planned { site in
                let stopped = try await site.tool.run("run plan.json --verbose".unwrapped, with: signal) {
                    $0.contains(": evicting ")
                }
                stopped.ends(.exited(130)).says("pausing; nodes in maintenance will finish first").says("paused safely")
                #expect(await site.cordoned().isEmpty)
                try await site.finish()
            }
        }

        @Test func `under nohup a run continues without its terminal`() async throws {
            try await SSHClusterFixture.planned { site in
                let start = #"nohup "$0" run plan.json --verbose 2>log &"#
                try await site.shell("\(start) until grep -q evicting log; do :; done; kill -HUP $!; wait $!")
                await site.expectDoneOnce()
            }
        }

        @Test func `a run with until-wave stops with all nodes in service, and resume continues`() async throws {
            try await SSHClusterFixture.planned { site in
                try await site.run("run plan.json --until-wave 1").says(
                    "wave 1 is done; stopping as requested"
                )
                #expect(await site.cordoned().isEmpty)
                try await site.run("status", exits: nil).prints("PAUSED")
                try await site.finish()
            }
        }

        // MARK: When a run halts

        @Test func `step “…”: exit status N`() async throws {
            let script = #"test -e "$(dirname "$SERVICED")/repaired" || { echo the disk of $NODE is full; exit 3; }"#
            try await SSHClusterFixture.planned(script: "\(script)\n\(SSHClusterFixture.countingScript)") { site in
                try await site.run("run plan.json", exits: 4).says("step \u{201C}count\u{201D}: exit status 3")
                let node = try #require(await site.cordoned().first)
                try await site.run("history show \(node)").prints("the disk of \(node) is full")
                try site.scratch.write("", to: "repaired")
                try await site.finish()
            }
        }

        @Test func `not drained within …`() async throws {
            try await SSHClusterFixture.planned { site in
                let pods = await site.server.withCluster { $0.objects(.pod).map(\.key.name) }.filter {
                    $0.hasPrefix("web")
                }
                for pod in pods { await site.hold(pod) }
                try await site.run(site.withShortTimeouts(), exits: 4).says("the drain timed out after 3", "shop/web-")
                for pod in pods { await site.hold(pod, false) }
                try await site.finish()
            }
        }

        @Test func `drained, but … has only N of M pods healthy`() async throws {
            try await SSHClusterFixture.with { site in
                await site.holdStarts(true)
                try await site.run(site.withShortTimeouts("drain worker-1"), exits: 4)
                    .says("all pods were evicted, but ", "too few healthy pods (2 of 3)")
                await site.holdStarts(false)
                try await site.run("drain worker-1")
            }
        }

        @Test func `not Ready … after its steps`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                var dead = ""
                let halted = try await site.whileStepWaits(in: site.withShortTimeouts(), exits: 4) { node in
                    dead = node
                    await site.setReady(node, false)
                }
                halted.says("\(dead): the node is still not Ready 2")
                #expect(await site.cordoned() == [dead])
                await site.setReady(dead, true)
                try await site.finish()
            }
        }

        @Test func `still reports kubelet …`() async throws {
            try await SSHClusterFixture.with { site in
                try await site.savePlan("upgrade --to 1.36.2 \(SSHClusterFixture.selection)")
                try await site.run(site.withShortTimeouts(), exits: 4).says(
                    "the kubelet still reports version v1.35.4 instead of v1.36.2"
                )
                await site.setKubelet("v1.36.2")
                // All nodes now report the target version, so the remaining ones need no work.
                try await site.run("resume")
                #expect(site.maintainedNodes.count == 1)
                #expect(await site.cordoned().isEmpty)
            }
        }

        @Test func `wave N could not be proven safe within …`() async throws {
            try await SSHClusterFixture.planned { site in
                for node in ["worker-4", SSHClusterFixture.bystander] { await site.takeDown(node) }
                try await site.run(site.withShortTimeouts(), exits: 4).says(
                    "wave 1 was still not safe to start after 3"
                )
                #expect(await site.cordoned().isEmpty)
                for node in ["worker-4", SSHClusterFixture.bystander] { await site.bringBack(node) }
                try await site.finish()
            }
        }

        @Test func `… the policy is to halt on drift`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                var gone = ""
                let halted = try await site.whileStepWaits(in: site.withShortTimeouts() + " --on-drift halt", exits: 4)
                {
                    node in
                    gone = node == "worker-4" ? "worker-3" : "worker-4"
                    await site.delete(gone)
                }
                halted.says(
                    "\(gone) is no longer in the cluster; the policy requires a halt when the cluster drifts from the plan"
                )
                try await site.run("resume --on-drift replan")
                await site.expectMaintained(SSHClusterFixture.workers.filter { $0 != gone })
            }
        }

        @Test func `… longer than every maintenance window`() async throws {
            try await SSHClusterFixture.planned { site in
                try site.configure(#"windows: ["daily 03:00-03:01 UTC"]"#)
                try await site.run("run plan.json", exits: 4).says("longer than any maintenance window")
                try await site.finish("resume --window 'daily 00:00-00:00 UTC'")
            }
        }

        @Test func `after wave N … has only`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                try await site.whileStepWaits(in: site.withShortTimeouts(), exits: 4) { _ in
                    await site.takeDown(SSHClusterFixture.bystander)
                }
                .says("after wave 1, ", " has too few healthy pods (2 of 3")
                await site.bringBack(SSHClusterFixture.bystander)
                try await site.finish()
            }
        }

        // MARK: Recover from a failure

        @Test func `The process was killed, or the machine was switched off`() async throws {
            try await SSHClusterFixture.killed { site in
                try await site.run("status", exits: 4).prints("evenkeel resume")
                try await site.finish()
            }
        }

        @Test func `Your computer is gone for good`() async throws {
            try await SSHClusterFixture.killed { site in
                await site.releaseLease()
                try await site.kill("resume \(site.fromCluster()) --state-dir taken-over", at: "uncordoned")
                try await site.run("resume", exits: 1).says("was taken over by")
                // Take the run over again from the cluster.
                try await site.finishFromCluster()
            }
        }

        @Test func `The state folder is damaged`() async throws {
            try await SSHClusterFixture.killed { site in
                try site.scratch.copy("state", to: "copy")
                try site.damageJournal()
                try await site.expectRefusal(by: "resume", "abort", "status", saying: "is corrupt")
                // The run continues after the folder is restored from a copy.
                try site.scratch.remove("state")
                try site.scratch.copy("copy", to: "state")
                try await site.kill("resume", at: "uncordoned")
                // Without a copy, the run continues from the state in the cluster.
                try site.damageJournal()
                try await site.finishFromCluster()
            }
        }

        @Test func `The state folder is damaged: there is neither a copy nor a run in the cluster`() async throws {
            try await SSHClusterFixture.killed(isBystanderCordoned: true) { site in
                try site.damageJournal()
                await site.send("DELETE", "/api/v1/namespaces/kube-system/configmaps/evenkeel-campaign")
                await site.releaseLease()
                try await site.run("resume --from-cluster --state-dir taken-over", exits: 1)
                // The annotation distinguishes the run's cordons from other cordons.
                var owned: [String] = []
                for node in await site.cordoned() {
                    let owner = await site.annotations(of: node)["evenkeel.io/cordoned-by"]?.string
                    if owner?.hasPrefix("run-") == true { owned.append(node) }
                }
                #expect(owned.count == 1)
                for node in owned { await site.cordon(node, false) }
                try site.scratch.move("state", to: "old")
                try await site.plan()
                try await site.finish("run plan.json")
                #expect(await site.cordoned() == [SSHClusterFixture.bystander])
            }
        }

        @Test func `journal.sqlite-wal is missing`() async throws {
            try await SSHClusterFixture.killed { site in
                // Checkpoint the journal, so that only later events are in the WAL file.
                try site.touchJournal()
                try await site.kill("resume", at: "uncordoned")
                try site.scratch.remove(SSHClusterFixture.journal + "-wal", SSHClusterFixture.journal + "-shm")
                let clue = "journal.sqlite-wal may have been lost"
                try await site.expectRefusal(by: "resume", "abort", saying: clue, isOneLine: false)
                try await site.finishFromCluster()
            }
        }

        @Test func `A newer release wrote the state folder`() async throws {
            try await SSHClusterFixture.killed { site in
                try site.touchJournal("INSERT INTO grdb_migrations VALUES ('99 of a release to come')")
                try await site.expectRefusal(
                    by: "resume",
                    saying: "was written by a newer version of Evenkeel; upgrade Evenkeel"
                )
                // Remove the marker to stand in for the newer release, which can read the folder.
                try site.touchJournal("DELETE FROM grdb_migrations WHERE identifier LIKE '99%'")
                try await site.finish()
            }
        }

        @Test func `A node was deleted or replaced`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                try site.configure("timeouts: {nodeReady: 2s}")
                var gone = ""
                let result = try await site.whileStepWaits(exits: 6) { node in
                    gone = node
                    await site.delete(node)
                }
                result.says("\(gone): skipped")
                await site.expectMaintained()
            }
        }

        @Test func `A colleague cordoned a node of the plan`() async throws {
            try await SSHClusterFixture.planned { site in
                await site.cordon("worker-2")
                try await site.run("run plan.json", exits: 6)
                    .prints("skipped: worker-2 (was cordoned by someone else")
                #expect(await site.cordoned() == ["worker-2"], "it is left as it is")
                #expect(site.maintainedNodes == ["worker-1", "worker-3", "worker-4"])
            }
        }

        @Test func `Two people start a run`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                try await site.whileStepWaits { _ in
                    let again = "run plan.json --quiet"
                    try await site.run(again, exits: 1).says("a run is already in progress on this cluster")
                    try await site.run("\(again) --state-dir elsewhere", exits: 1).says("the cluster is locked by ")
                }
                await site.expectDoneOnce()
            }
        }
    }
}
