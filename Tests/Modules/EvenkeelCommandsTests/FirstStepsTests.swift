import Foundation
import Simulation
import Testing

@testable import EvenkeelCommands

/// Tests the commands that users run before their first plan: `evenkeel init`, `doctor` and `completion`.
struct FirstStepsTests {
    @Test func `the settings that init writes are enough to plan and to log in`() async throws {
        try await SSHClusterFixture.with { site in
            try site.scratch.remove("evenkeel.yaml")
            let login = "--user \(NSUserName()) --port \(site.port) --identity client_key --known-hosts known_hosts"
            let written = try await site.run("init --kubeconfig kubeconfig \(login)")
            // One node of the fake cluster has no machine.
            written.prints("SSH login succeeded on only 4 of 5 nodes.", "  worker-5: ")
            #expect(written.output.contains("evenkeel plan maintenance --node NODE --playbook os-patch --ssh"))
            #expect(written.output.hasSuffix("Next:  evenkeel doctor --ssh\n"))
            try await site.run("plan maintenance --selector role!=bystander")
            try await site.run("exec --selector role!=bystander -- true")

            let text = try site.scratch.text("evenkeel.yaml")
            try await site.run("init --kubeconfig kubeconfig \(login)", exits: 64).says(
                "already exists and was not changed"
            )
            #expect(try site.scratch.text("evenkeel.yaml") == text)
        }
    }

    @Test func `doctor finds nothing in a healthy cluster, and reports each problem with a fix`() async throws {
        try await APIOnlyFixture.with { site in
            let report = try await site.run("doctor --output json").json
            #expect(report.at("nodes") == 5 && report.at("checksPassed").doubleOrNaN > 0)
            #expect(!report.at("findings.severity").strings.contains("broken"))
            #expect(await site.writes().isEmpty)
            await site.send("PATCH", SSHClusterFixture.databaseBudget, ["spec": ["maxUnavailable": 0]])
            await site.server.withCluster { $0.setReady(node: "worker-5", false) }
            try await site.run("doctor", exits: 1)
                .prints("data/postgres", "impossible-budget", "worker-5", "node-not-ready", "fix:", "broken")
        }
    }

    @Test func `the doctor names what has to change before the next releases of Kubernetes`() async throws {
        try await SSHClusterFixture.with { site in
            try await site.run("doctor", exits: nil).prints(
                "ready for 1.37; 1 thing has to change before you upgrade to 1.38"
            )
            // One node is unreachable over SSH.
            try await site.run("doctor --ssh", exits: nil).prints(
                "readiness for 1.37 was not fully checked",
                "worker-5 over SSH"
            )
            .prints(
                "worker-1 runs containerd://1.7.24: as of Kubernetes 1.38,",
                "(and 4 more findings like it) [next-release]"
            )
        }
    }

    @Test func `broken findings are red on a terminal, and uncolored otherwise`() {
        let text = "1 thing is broken.\n  BROKEN  w-1 is not Ready\n  NOTE  BROKEN  stays plain here"
        let colored = DoctorCommand.colored(text, color: true).split(separator: "\n")
        #expect(colored[0] == "1 thing is broken.")
        #expect(colored[1].hasPrefix("\u{1B}[31") && colored[1].hasSuffix("w-1 is not Ready"))
        #expect(colored[2].hasSuffix("BROKEN  stays plain here"))
        #expect(DoctorCommand.colored(text, color: false) == text)
    }

    @Test func `bash completes the commands`() async throws {
        let script = #"""
            "$0" completion bash > words
            exec bash -c '. ./words
                COMP_WORDS=(evenkeel pla) COMP_CWORD=1 COMP_LINE="evenkeel pla" COMP_POINT=12
                _evenkeel evenkeel pla evenkeel
                echo "${COMPREPLY[@]}"'
            """#
        try await ScratchFolder.with { try await $0.shell(script).prints(exactly: "plan playbook\n") }
    }

    @Test(arguments: [("os-", "os-patch os-own.yaml"), ("site/", "site/own.yaml")])
    func `bash completes the built-in playbooks and files`(typed: String, offered: String) async throws {
        let script = #"""
            "$0" completion bash > words
            mkdir site && touch os-own.yaml site/own.yaml
            exec bash -c '. ./words
                COMP_WORDS=("$0" plan maintenance --playbook \#(typed)) COMP_CWORD=4
                COMP_LINE=${COMP_WORDS[*]}
                COMP_POINT=${#COMP_LINE}
                _evenkeel evenkeel \#(typed) --playbook
                echo "${COMPREPLY[@]}"' "$0"
            """#
        try await ScratchFolder.with { try await $0.shell(script).prints(exactly: "\(offered)\n") }
    }
}
