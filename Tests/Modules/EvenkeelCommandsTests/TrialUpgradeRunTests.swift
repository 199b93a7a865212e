import ClusterModel
import Foundation
import Simulation
import TestSupport
import Testing

extension EndToEndTests {
    /// Tests a trial upgrade and its rollback with the built program.
    struct TrialUpgradeRunTests {
        private static let old = Version(major: 1, minor: 35, patch: 4)
        private static let new = Version(major: 1, minor: 36, patch: 2)
        private static let servers = Array(SSHClusterFixture.workers.prefix(3))

        /// Runs `body` with a planned trial upgrade. Three of the four nodes are control-plane nodes.
        private func withTrial(before: String = "", _ body: (SSHClusterFixture) async throws -> Void) async throws {
            let noting = #"echo "$UPGRADE_STEP $TARGET_VERSION" >>"$(dirname "$SERVICED")/steps""#
            try await SSHClusterFixture.with(script: "\(before)\n\(noting)\n\(SSHClusterFixture.countingScript)") {
                site in
                for node in Self.servers {
                    await site.patch(node, ["metadata": ["labels": ["node-role.kubernetes.io/control-plane": ""]]])
                }
                await site.setServerVersion(Self.old)
                try site.configure("policy: {skip: [\(SSHClusterFixture.bystander)]}")
                try await site.run(
                    "plan upgrade --to 1.36.2 --trial --playbook count.yaml --input SNAPSHOT_DIR=none --save plan.json"
                )
                try await body(site)
            }
        }

        /// Expects that each control-plane node, and no other node, ran this step once since the last call.
        private func expectStep(_ step: String, _ site: SSHClusterFixture) throws {
            #expect(site.maintainedNodes == Self.servers, "\(step)")
            #expect(site.scratch.lines("steps") == [step, step, step])
            try site.scratch.remove("serviced", "steps")
        }

        /// Expects a finished trial, then lets the API servers report the new version and emulate the old one.
        private func endTrial(_ site: SSHClusterFixture) async throws {
            try expectStep("trial v1.36.2", site)
            await site.setServerVersion(Self.new, as: Self.old)
        }

        @Test func `a trial that fails on one server can be resumed, and only then rolled back`() async throws {
            let script = #"[ "$NODE" != worker-2 ] || [ -e "$(dirname "$SERVICED")/mended" ] || exit 1"#
            try await withTrial(before: script) { site in
                try await site.run("run plan.json", exits: 4)
                try await site.run("status", exits: nil).prints("worker-2 needs attention").omits(
                    "run --finish-upgrade"
                )
                try await site.run("run --rollback", exits: nil).says("has not finished")
                try site.scratch.write("", to: "mended")
                try await site.run("resume")
                try await endTrial(site)
                try await site.run("status", exits: nil).prints("emulates v1.35", "run --rollback")
                try await site.run("run --rollback").says("pod creation still works (3 workloads checked)")
                try expectStep("back v1.35.4", site)
                try await site.run("run --rollback", exits: nil).says(
                    "requires a trial upgrade, but none is in progress"
                )
            }
        }

        @Test func `a trial can be rolled back after a worker was patched`() async throws {
            try await withTrial { site in
                try await site.run("run plan.json")
                try await endTrial(site)
                try await site.savePlan("maintenance --playbook count.yaml --node worker-4")
                try await site.run("run plan.json")
                #expect(site.maintainedNodes == ["worker-4"])
                try site.scratch.remove("serviced", "steps")
                try await site.run("run --rollback")
                try expectStep("back v1.35.4", site)
            }
        }

        @Test func `an imported trial with a step on this computer is ended only if the settings allow such steps`()
            async throws
        {
            try await withTrial { site in
                try site.scratch.replace("- name: count\n", with: "- name: count\n    on: operator\n", in: "count.yaml")
                try await site.run(
                    "plan upgrade --to 1.36.2 --trial --playbook count.yaml --input SNAPSHOT_DIR=none --save plan.json"
                )
                try await site.run("run plan.json --state-dir a")
                try await endTrial(site)
                try await site.shell(
                    #""$0" history export --state-dir a > runs; "$0" history import runs --state-dir b"#
                )
                for option in ["--rollback", "--finish-upgrade"] {
                    try await site.run("run \(option) --state-dir b", exits: 1).complains("allowOperatorSteps: true")
                }
                try await site.run("run --rollback --state-dir a")
                try expectStep("back v1.35.4", site)
            }
        }

        @Test func `a trial without a safe rollback is rejected, and --finish-upgrade upgrades every node`()
            async throws
        {
            let refusals = [
                ("1.37.1", "a trial upgrade must advance exactly one minor version"),
                ("1.36", "requires a patch version"),
                ("1.36.2 --selector a=b", "cannot be combined with --selector"),
            ]
            try await withTrial { site in
                for (arguments, reason) in refusals {
                    let result = try await site.run("plan upgrade --trial --to \(arguments)", exits: nil)
                    #expect(result.says(reason).status != .exited(0))
                }
                try await site.run("run plan.json")
                await site.setServerVersion(Self.new)
                try await site.run("run --rollback", exits: nil).says("no longer emulates v1.35.4")
                try await endTrial(site)
                let waiver = "{rule: version-note, subject: worker-1, until: 2099-01-01, reason: after the trial}"
                try site.scratch.replace("policy: {", with: "policy: {waivers: [\(waiver)], ", in: "evenkeel.yaml")
                try await site.follow("run --finish-upgrade --verbose") { line in
                    if line.contains("count") { await site.setKubelet("\(Self.new)") }
                }
                #expect(try await site.status().at("waivers").strings.contains { $0.hasSuffix("after the trial") })
                #expect(site.scratch.lines("steps").contains("confirm v1.36.2"))
                try await site.run("status", exits: nil).omits("--rollback")
            }
        }

        /// Kills the command once at each of four progress lines, and resumes it each time.
        private func killAndResume(
            _ line: String,
            _ site: SSHClusterFixture
        ) async throws -> EvenkeelProcess.CommandOutput {
            var (next, kills) = (line, 0)
            for moment in [": cordoned", ": drained", ": verified", ": uncordoned"] {
                let attempt = try await site.tool.run("\(next) --verbose".unwrapped) { $0.contains(moment) }
                next = "resume"
                guard attempt.status == .signaled(9) else { continue }
                kills += 1
                #expect(try await site.run("status", exits: nil).omits("run --rollback").output.hasPrefix("CRASHED"))
            }
            #expect(kills > 2)
            let end = try await site.run("resume", exits: nil)
            return end.status == .exited(0) ? end : end.says("has ended")
        }

        @Test(.thorough) func `despite repeated kills, each server changes once in the trial and once in the rollback`()
            async throws
        {
            try await withTrial { site in
                _ = try await killAndResume("run plan.json", site)
                try await endTrial(site)
                let end = try await killAndResume("run --rollback", site)
                if end.status == .exited(0) { end.says("pod creation still works") }
                try expectStep("back v1.35.4", site)
                try await site.run("status", exits: nil).prints("is back on v1.35.4")
            }
        }

        @Test(.thorough) func `a closed gate blocks --finish-upgrade, but not --rollback`() async throws {
            try await withTrial { site in
                let good = try site.scratch.write("", to: "good")
                try site.configure("gates: [{name: errors, at: [campaign], command: test -e \(good), timeout: 1s}]")
                try await site.run("run plan.json")
                try await endTrial(site)
                try site.scratch.remove("good")
                try await site.run("run --finish-upgrade", exits: 5)
                try await site.run("abort")
                #expect(try await site.run("status", exits: nil).prints("run --rollback").output.hasPrefix("ABORTED"))
                try await site.run("run --rollback")
                try expectStep("back v1.35.4", site)
            }
        }
    }
}
