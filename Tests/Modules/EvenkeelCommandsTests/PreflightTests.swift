import ClusterModel
import Foundation
import Simulation
import Testing

extension SSHClusterFixture {
    /// Adds top-level keys to the playbook.
    fileprivate func addToPlaybook(_ keys: String) throws {
        try scratch.replace("steps:", with: "\(keys)\nsteps:", in: "count.yaml")
    }

    fileprivate func planWithSSH(
        _ options: String = "",
        exits code: Int32 = 0
    ) async throws -> EvenkeelProcess.CommandOutput {
        try await run("plan maintenance \(Self.selection) --ssh \(options)", exits: code)
    }

    /// Returns each machine finding as `NODE SEVERITY RULE CODE`.
    fileprivate func machineFindings(_ options: String = "", exits code: Int32 = 0) async throws -> [String] {
        let findings = try await planWithSSH("--output json \(options)", exits: code).json.at("findings").array ?? []
        return findings.filter { $0.at("rule").string?.hasPrefix("machine-") == true }.map { finding in
            ["node", "severity", "rule", "subject"].compactMap { finding.at($0).string }.joined(separator: " ")
        }.sorted()
    }
}

extension RunFeatureTests {
    @Suite struct PreflightTests {
        private static let defects = """
            preflight:
              - name: disk
                run: case $NODE in worker-[12]) report_problem disk-full "/boot is full" "remove old kernels" ;; esac
              - name: own rule
                run: test "$NODE" != worker-1 || { echo "the rule is broken"; exit 7; }
              - name: clock
                run: test "$NODE" != worker-3 || report_warning clock "the clock is late" "start chrony"
            """

        @Test func `all problems of all machines are reported together, grouped by cause with nodes and fix`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook(Self.defects)
                let plan = try await site.planWithSSH()
                plan.prints("PARTLY  2 of 4 nodes").prints("The machines were checked over SSH.")
                plan.prints("/boot is full [machine-check disk-full]").prints("on nodes: worker-1, worker-2")
                plan.prints("fix: remove old kernels").prints("the rule is broken (exit status 7)")
                plan.prints("the clock is late [machine-check clock]")
                #expect(await site.writes() == [])
                let waiver = "--waive 'machine-check disk-full until 2099-01-01: known'"
                try await site.planWithSSH(waiver).prints("PARTLY  3 of 4 nodes")
            }
        }

        @Test func `a plan without SSH says so, and its run keeps the defective machines in service`() async throws {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook(Self.defects)
                try await site.run("plan maintenance \(SSHClusterFixture.selection) --save plan.json").prints(
                    "Not checked: the machines"
                )
                let run = try await site.run("run plan.json", exits: 4).says(
                    "no nodes are left to start, but a problem remains on worker-1"
                )
                let beforeCordon = run.errorLines.prefix { !$0.contains("wave 1") }
                #expect(beforeCordon.contains { $0.hasPrefix("PROBLEM: /boot is full") }, run.transcript)
                #expect(!run.errors.contains(/worker-[12]: (cordoned|drained)/), run.transcript)
                await site.expectMaintained(["worker-3", "worker-4"])
            }
        }

        @Test func `a run does not start if every machine fails its checks`() async throws {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook(#"preflight: [{name: mirror, run: 'test -e "$SERVICED.ok"'}]"#)
                try await site.plan()
                try await site.run("run plan.json", exits: 3).says("No node was cordoned")
                #expect(await site.writes() == [])
                try site.scratch.write("", to: "serviced.ok")
                try await site.finish("run plan.json")
            }
        }

        @Test func `a run begins after the checks, so that its report has no gap for them`() async throws {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook(#"preflight: [{name: clock, run: 'date +%s%3N >>"$SERVICED.checked"'}]"#)
                try await site.plan()
                try await site.finish("run plan.json")
                let checked = try #require(site.scratch.lines("serviced.checked").compactMap { Int64($0) }.max())
                let start = try await site.run("report --output json").json.at("run.startedAt").string
                #expect(try #require(start.flatMap { Instant(text: $0) }).milliseconds >= checked)
            }
        }

        @Test func `an upgrade is checked for every minor, lists what is missing, and does not begin half-way`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook(
                    """
                    preflight:
                      - name: files
                        run: |
                          echo "$NODE $FROM_VERSION $TARGET_VERSION" >>"$SERVICED.checked"
                          case $NODE$TARGET_VERSION in worker-2*.2) state=missing ;; *) state=present ;; esac
                          report_file "kubelet_$TARGET_VERSION.deb" $state
                    """
                )
                let present = try #require(await site.node("worker-1").at("status.nodeInfo.kubeletVersion").string)
                let minor = try #require(Int(present.split(separator: ".")[1]))
                let (stop, target) = ("v1.\(minor + 1).1", "v1.\(minor + 2).2")
                await site.server.withCluster { $0.options.serverVersion = .init(major: 1, minor: minor + 2, patch: 2) }
                let line = "plan upgrade --to \(target) --through \(stop) \(SSHClusterFixture.selection)"
                let plan = try await site.run("\(line) --ssh")
                plan.prints("MISSING  kubelet_\(target).deb (on worker-2)").prints("\(target), amd64")
                #expect(site.scratch.lines("serviced.checked").contains("worker-1 \(present) \(target)"))
                try await site.run("\(line) --save plan.json")
                try await site.run("run plan.json", exits: 3).says("missing files: kubelet_\(target).deb")
                #expect(await site.writes() == [])
            }
        }

        @Test func `an unreachable machine and a check that times out are unknown, and count as obstacles`()
            async throws
        {
            try await SSHClusterFixture.with(machines: 3) { site in
                try site.addToPlaybook(
                    "preflight: [{name: hang, timeout: 1s, run: 'test $NODE != worker-1 || tail -f /dev/null'}]"
                )
                let expected = ["worker-1 obstacle machine-unknown hang", "worker-4 obstacle machine-unknown ssh"]
                #expect(try await site.machineFindings() == expected)
            }
        }

        @Test func `a failed needed check is unknown, and is an obstacle if it fails on every node`() async throws {
            try await SSHClusterFixture.with { site in
                try site.addToPlaybook("needed: test $NODE = worker-1 && exit 2")
                let line = "plan maintenance --playbook count.yaml --only-needed --selector"
                try await site.run("\(line) role!=bystander").prints("UNKNOWN").says("worker-1 stays in the plan")
                try await site.run("\(line) kubernetes.io/hostname=worker-1", exits: 3).prints(
                    "[machine-unknown needed]"
                )
            }
        }

        @Test func `a missing program and a missing shebang interpreter are obstacles`() async throws {
            try await SSHClusterFixture.with(script: "#!/usr/bin/env no-shell\ntrue") { site in
                try site.addToPlaybook("requires: {programs: [no-tool|sh, no-tool]}")
                let found = try await site.machineFindings(exits: 3).filter { $0.hasPrefix("worker-1") }
                #expect(found.map { $0.split(separator: " ").last } == ["programs/no-shell", "programs/no-tool"])
            }
        }

        @Test(arguments: [
            "#!/bin/bash\nnames=(\"$NODE\"); [[ $BASH_VERSION ]]; count \"${names[0]}\"",
            "#!/usr/bin/env perl\nopen(my $file, '>>', $ENV{SERVICED}) or die; print $file \"$ENV{NODE}\\n\";",
        ])
        func `a script runs with its shebang interpreter, and a saved plan keeps its included functions`(
            script: String
        ) async throws {
            try await SSHClusterFixture.with(script: script) { site in
                try site.scratch.write(#"count() { echo "$1" >>"$SERVICED"; }"#, to: "functions.sh")
                try site.addToPlaybook("include: functions.sh")
                try await site.plan()
                try site.scratch.write("count() { exit 1; }", to: "functions.sh")
                try await site.finish("run plan.json").says("count.yaml has changed since planning")
            }
        }

        @Test func `an upload folder is checked from a temporary copy, and only the run uploads it to its target`()
            async throws
        {
            try await SSHClusterFixture.with { site in
                for name in ["a.deb", "images/b c.tar", "._a.deb"] {
                    try site.scratch.write("\(name)\n", to: "carried/\(name)")
                }
                let target = site.scratch.path("on-$NODE")
                try site.addToPlaybook(
                    """
                    prepare: [{name: send, upload: {folder: carried, to: "\(site.scratch.path("on-${NODE}"))"}}]
                    preflight:
                      - name: look
                        run: |
                          grep -q tar "$EVENKEEL_UPLOADS\(target)/images/b c.tar"
                          echo "$EVENKEEL_UPLOADS" >>"$SERVICED.views"
                          readlink "$EVENKEEL_UPLOADS\(target)/a.deb" >>"$SERVICED.views"
                    """
                )
                try await site.planWithSSH("--save plan.json").prints("OK  All 4")
                let temporary = site.scratch.lines("serviced.views")
                #expect(temporary.count == 8 && !site.scratch.has("on-worker-1"))
                #expect(temporary.filter { FileManager.default.fileExists(atPath: $0) } == [])
                try await site.finish("run plan.json")
                #expect(try site.scratch.names(in: "on-worker-2").sorted() == ["a.deb", "images"])
                #expect(try site.scratch.text("on-worker-2/images/b c.tar") == "images/b c.tar\n")
                try site.scratch.remove("carried")
                try await site.planWithSSH(exits: 3).prints("carried is not a local directory")
            }
        }

        @Test(.timeLimit(.minutes(1))) func `the machines are checked in parallel`() async throws {
            try await SSHClusterFixture.with { site in
                // Each check waits until all four have started.
                try site.addToPlaybook(
                    """
                    preflight:
                      - name: meet
                        timeout: 30s
                        run: echo >>"$SERVICED.begun"; until [ "$(wc -l <"$SERVICED.begun")" = 4 ]; do :; done
                    """
                )
                #expect(try await site.machineFindings() == [])
            }
        }
    }
}
