import ClusterModel
import Foundation
import Simulation
import Subprocess
import Testing

extension SSHClusterFixture {
    /// Configures one maintenance entry whose window is always open, and a hook that appends to the file `hooks`.
    fileprivate func maintainAlways(_ keys: String = "selector: role!=bystander") throws {
        try configure(
            """
            hooks: [{on: [blocked, windowEnded], retries: 0, command: 'test ! -e down && cat >>hooks'}]
            maintenance: [{playbook: count.yaml, windows: ["daily 00:00-24:00"], \(keys)}]
            """
        )
    }

    fileprivate var hooks: String { scratch.lines("hooks").joined(separator: "\n") }

    fileprivate func lastOutcome() async throws -> String? {
        try await status().at("maintenance.entries").array?.first?.at("outcome").string
    }

    /// Runs `maintain --once` as a new pod does, with an empty state folder.
    @discardableResult
    fileprivate func runInNewPod(
        _ line: String = "maintain --once",
        state: String
    ) async throws -> EvenkeelProcess.CommandOutput {
        var tool = tool
        tool.variables = ["KUBERNETES_SERVICE_HOST": "127.0.0.1"]
        return try await tool.run("\(line) --state-dir \(state)".unwrapped)
    }
}

extension UnattendedTests {
    @Suite struct MaintainTests {
        private static let always = "daily 00:00-24:00"

        /// A daily window that opens in some hours.
        private static var laterWindow: String {
            let hour = (SSHClusterFixture.now.milliseconds / 3_600_000 + 6) % 24
            return String(format: "daily %02d:00-%02d:59", hour, hour)
        }

        @Test func `a window ends with one outcome, which both the hooks and status report`() async throws {
            try await SSHClusterFixture.with { site in
                try site.maintainAlways()
                try await site.finish("maintain --once").says("worker-1: drained")
                try await site.finish("maintain --once")
                #expect(
                    site.hooks.ranges(of: "windowEnded").count == 1 && site.hooks.contains("4 nodes done"),
                    "\(site.hooks)"
                )
                #expect(try await site.lastOutcome() == "done")
                #expect(try await site.status().at("terms.maintenance") == "count")
            }
        }

        @Test func `a selector that matches nothing fails the window, and the notification is retried`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.maintainAlways("selector: pool=none")
                try site.scratch.write("", to: "down")
                try await site.run("maintain --once", exits: 6)
                try await site.run("status").prints(
                    "No run is recorded",
                    "last window failed",
                    "hook delivery is still pending"
                )
                try site.scratch.remove("down")
                try await site.run("maintain --once", exits: 6)
                #expect(site.hooks.contains("no nodes match the selector `pool=none`"), "\(site.hooks)")
                #expect(try await site.status().at("maintenance.undeliveredNotices") == 0)
            }
        }

        @Test func `the needed check gets its secret during planning, and a missing secret is reported`() async throws {
            try await SSHClusterFixture.with { site in
                try site.requireToken("sesame")
                try site.scratch.replace("steps:", with: "needed: test ${#TOKEN} = 6\nsteps:", in: "count.yaml")
                try site.maintainAlways()
                try await site.run("maintain --once --state-dir first", exits: 1)
                #expect(site.hooks.contains("secret TOKEN is missing"), "\(site.hooks)")
                try site.configure("secrets: secrets")
                try await site.run("maintain --once --state-dir second", exits: 6).says(
                    "its `needed` script still reports pending work"
                )
                await site.expectDoneOnce()
                #expect(try !site.scratch.text("second/maintenance/count.json").contains("sesame"))
            }
        }

        @Test func `a node that cannot be prepared makes the window partly done, and no run waits for a person`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.scratch.replace(
                    "steps:",
                    with: "needed: test $NODE != worker-2 || exit 2\nsteps:",
                    in: "count.yaml"
                )
                try site.maintainAlways()
                try await site.run("maintain --once", exits: 6).says("partly done", "worker-2")
                await site.expectMaintained(["worker-1", "worker-3", "worker-4"])
                #expect(try await site.status().at("state") == "finished")
                #expect(
                    try await site.lastOutcome() == "partlyDone"
                        && site.hooks.contains("maintenance of worker-2 was not completed")
                )
            }
        }

        @Test func `a bare resume keeps the window that the run was started with`() async throws {
            try await SSHClusterFixture.planned { site in
                try await site.kill(
                    "run plan.json --window '\(Self.laterWindow)'",
                    at: "is waiting for the maintenance window"
                )
                try site.scratch.remove("state/evenkeel/practice/origin.json")
                try await site.kill("resume", at: "is waiting for the maintenance window")
                #expect(site.maintainedNodes.isEmpty)
                try await site.finish("resume --window 'daily 00:00-24:00'")
            }
        }

        @Test func `a run that waits for its window has no process, and a pause holds until a person resumes`()
            async throws
        {
            try await SSHClusterFixture.planned { site in
                try site.maintainAlways("selector: role!=bystander, paused: true")
                try await site.run("maintain --once")
                try await site.run("run plan.json --maintenance count --window '\(Self.laterWindow)'")
                #expect(try await site.status().at("stoppedBy") == "window")
                try await site.run("pause").prints("is paused")
                try site.scratch.replace(", paused: true", with: "", in: "evenkeel.yaml")
                try await site.run("maintain --once", exits: 4)
                #expect(
                    site.maintainedNodes.isEmpty && site.hooks.contains("maintenance was paused by ops@"),
                    "\(site.hooks)"
                )
                try await site.finish("resume --window 'daily 00:00-24:00'")
            }
        }

        @Test func `a new pod does not repeat a finished window, even if the nodes still need maintenance`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.scratch.replace("steps:", with: "needed: \"true\"\nsteps:", in: "count.yaml")
                try site.maintainAlways()
                try await site.runInNewPod(state: "first").says("4 nodes done")
                try await site.runInNewPod(state: "second").ends(.exited(6))
                #expect(!site.scratch.has("second/journal.sqlite"))
            }
        }

        @Test func `a paused entry stops a run that has outlived its service`() async throws {
            try await SSHClusterFixture.planned(script: SSHClusterFixture.waiting) { site in
                try site.maintainAlways("selector: role!=bystander, paused: true")
                let gate = try StepGate(site.scratch)
                _ = try await site.tool.run(["run", "plan.json", "--maintenance", "count"]) { line in
                    if line.contains("pausing; nodes in maintenance will finish first") { try gate.open() }
                    if line.contains(": drained") {
                        try await site.run("maintain --once", exits: 6)
                            .says("because its `maintenance` entry is paused")
                    }
                    return false
                }
                #expect(try await site.status().at("stoppedBy") == "service")
                #expect(site.maintainedNodes.count <= 1)
            }
        }

        @Test func `nothing is due outside a window, and a signal interrupts the work`() async throws {
            let step =
                #"cd "$(dirname "$SERVICED")"; echo >begun; until test -e open -o ! -e begun; do sleep 0.05; done"#
            try await SSHClusterFixture.with(script: step) { site in
                try site.maintainAlways()
                try site.scratch.replace(Self.always, with: "\(Self.laterWindow) UTC", in: "evenkeel.yaml")
                try await site.run("maintain --once").says("the next window opens")
                try site.scratch.replace("\(Self.laterWindow) UTC", with: Self.always, in: "evenkeel.yaml")
                let script = """
                    "$0" maintain --once & service=$!
                    until test -s begun; do kill -0 $service || exit; sleep 0.05; done
                    kill $service; touch open; wait $service
                    """
                try await site.tool.shell(script).ends(.exited(130))
            }
        }

        @Test(arguments: [("tool 1", "tool 2"), ("exit 1", "exit 2")])
        func `an aborted patch is tried again only when its updates or its playbook have changed`(
            old: String,
            new: String
        ) async throws {
            try await SSHClusterFixture.with(script: #"echo >>"$SERVICED.tries"; exit 1"#) { site in
                let mirror = try site.scratch.write("tool 1", to: "mirror")
                let listing =
                    #"printf 'evenkeel-check\tupdate\t%s\t%s\nevenkeel-check\tupdates\t1\t\tlisted\n' $(cat \#(mirror))"#
                try site.scratch.replace(
                    "steps:",
                    with: "preflight:\n  - name: list\n    run: |\n      \(listing)\nsteps:",
                    in: "count.yaml"
                )
                try site.scratch.replace("timeout:", with: "undo: 'true'\n    timeout:", in: "count.yaml")
                var window = OldReleaseFixture.Window(from: -60, to: 120)
                try site.configure(
                    #"maintenance: [{playbook: count.yaml, selector: role!=bystander, windows: [\#(window.text) UTC]}]"#
                )
                func openWindow(until minutes: Int64) throws {
                    let next = OldReleaseFixture.Window(from: -60, to: minutes)
                    try site.scratch.replace(window.text, with: next.text, in: "evenkeel.yaml")
                    window = next
                }
                try await site.run("maintain --once", exits: 4).says("because the last run (", ") needs attention")
                try await site.run("abort", exits: nil)
                try openWindow(until: 180)
                try await site.run("maintain --once", exits: 6).says(
                    "the playbook and pending package updates have not changed"
                )
                #expect(try site.scratch.text("serviced.tries") == "\n")
                try site.scratch.replace(old, with: new, in: old.hasPrefix("tool") ? "mirror" : "count.yaml")
                try openWindow(until: 240)
                try await site.run("maintain --once", exits: 4)
                #expect(try site.scratch.text("serviced.tries") == "\n\n")
            }
        }

        @Test func `a new pod leaves a failed run to the user, who can abort it from the cluster`()
            async throws
        {
            try await SSHClusterFixture.with(script: #"echo >>"$SERVICED.tries"; exit 1"#) { site in
                try site.scratch.replace("steps:", with: "needed: \"true\"\nsteps:", in: "count.yaml")
                try site.maintainAlways()
                try await site.plan()
                try await site.runInNewPod(state: "first").ends(.exited(4))
                await site.send("DELETE", "/api/v1/namespaces/kube-system/configmaps/evenkeel-maintenance")
                try await site.runInNewPod(state: "second").ends(.exited(4)).says(
                    "because the last run (",
                    ") needs attention"
                )
                #expect(try site.scratch.text("serviced.tries") == "\n")
                try await site.runInNewPod("abort \(site.fromCluster())", state: "second").ends(.exited(4))
                #expect(try await site.status("--state-dir second").at("state") == "aborted")
            }
        }
    }
}
