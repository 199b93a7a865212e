import Foundation
import Subprocess
import TestSupport
import Testing

/// Tests `evenkeel demo --stay` from a second terminal.
@Suite(.serialized, .timeLimit(.minutes(10))) struct PracticeClusterTests {
    private static let guide = "docs/tutorial.md"
    private static let isRecording = ProcessInfo.processInfo.environment["EVENKEEL_RECORD"] == "1"

    /// A shell in which the user has typed the cluster's setup line.
    private struct SecondTerminal {
        let scratch: ScratchFolder
        let setup: String
        let isIsolated: Bool

        func type(_ line: String) async throws -> EvenkeelProcess.CommandOutput {
            try await scratch.tool.shell("evenkeel() { \"$0\" \"$@\"; }\n\(setup)\n\(line)")
        }
    }

    /// Starts the cluster, calls `body`, and checks that Ctrl-C leaves nothing behind.
    private func withCluster(_ arguments: [String], _ body: (SecondTerminal) async throws -> Void) async throws {
        try await ScratchFolder.with { scratch in
            var (setup, isIsolated) = ("", false)
            let result = try await scratch.tool.run(arguments, with: .interrupt) { line in
                if line.hasPrefix("  . /") { setup = line }
                if line.contains("are isolated from this host") { isIsolated = true }
                guard line.contains("Press Ctrl-C to stop the cluster") else { return false }
                // The cluster must also end after an error.
                do { try await body(SecondTerminal(scratch: scratch, setup: setup, isIsolated: isIsolated)) } catch {
                    Issue.record(error)
                }
                return true
            }
            result.ends(.exited(0)).says("has stopped and its files were removed")
            #expect(!FileManager.default.fileExists(atPath: String(setup.dropFirst(4))))
        }
    }

    @Test func `the cluster is healthy, and nothing that runs on its machines reaches this computer`() async throws {
        try await withCluster(["demo", "--stay"]) { terminal in
            try await terminal.type("evenkeel doctor --ssh")
                .prints("etcd 3.6.11: 3 members", "No problems found.")
            try await terminal.type("KUBECONFIG=/nonexistent evenkeel lock show").ends(.exited(0))
            try await terminal.type("evenkeel lock show --config evenkeel.yaml").ends(.exited(1))
                .says("set up for the practice cluster")
            try await terminal.type("evenkeel init").prints("reads only $EVENKEEL_PRACTICE/evenkeel.yaml")
            let file = terminal.scratch.path("written")
            let script = "mkdir -p \(terminal.scratch.folder) && touch \(file) && test ! -w /usr/bin"
            let result = try await terminal.type("evenkeel exec --selector kubernetes.io/hostname=cp-1 -- '\(script)'")
            result.ends(.exited(terminal.isIsolated ? 0 : 1))
            if terminal.isIsolated {
                let steps = "steps: [{name: a, upload: {file: own.yaml, to: /etc/own}, run: cat /etc/own}]"
                try terminal.scratch.write("name: own\n\(steps)\n", to: "own.yaml")
                let plan = "evenkeel plan maintenance --node cp-1 --playbook own.yaml --save own.json"
                try await terminal.type("\(plan) && evenkeel run own.json && evenkeel logs cp-1").prints(
                    "a | name: own"
                )
            }
            try terminal.scratch.write(
                "name: local\nsteps: [{name: a, on: operator, run: touch \(file)}]\n",
                to: "local.yaml"
            )
            try await terminal.type(
                "evenkeel plan maintenance --playbook local.yaml --save plan.json && evenkeel run plan.json"
            )
            .says("does not allow steps that run on this host")
            #expect(!terminal.scratch.has("written"))
        }
    }

    @Test func `a run notices the new version of an API server whose pod does not show it`() async throws {
        try await withCluster(["demo", "--stay"]) { terminal in
            let plan =
                "plan upgrade --to 1.36.2 --node cp-1,cp-2,cp-3,worker-9 --playbook $EVENKEEL_PRACTICE/update.yaml"
            try await terminal.type("evenkeel \(plan) --save plan.json && evenkeel run plan.json").prints(
                "4 of 4 nodes done"
            )
        }
    }

    @Test(.thorough) func `one order takes three practice clusters through two stages`() async throws {
        try await withCluster(["demo", "--stay"]) { first in
            try await withCluster(["demo", "--stay"]) { second in
                try await withCluster(["demo", "--stay"]) { try await patchInStages([first, second, $0]) }
            }
        }
    }

    private func patchInStages(_ sites: [SecondTerminal]) async throws {
        let (desk, folder) = (sites[0], sites[0].scratch.folder)
        func poll() async throws -> [Bool] {
            var hasRun: [Bool] = []
            for site in sites {
                hasRun.append(
                    try await site.type("evenkeel agent --once").ends(.exited(0)).errors.contains("signed by kim")
                )
            }
            return hasRun
        }
        try await desk.type("ssh-keygen -q -t ed25519 -N '' -f kim && echo kim $(cat kim.pub) >signers").ends(
            .exited(0)
        )
        for (name, site) in zip(["a", "b", "c"], sites) {
            let orders =
                "site: \(name), from: \(folder)/orders/\(name), reports: \(folder)/reports, signers: \(folder)/signers"
            try await site.type("echo 'orders: {\(orders)}' >>$EVENKEEL_PRACTICE/evenkeel.yaml").ends(.exited(0))
        }
        #expect(try await poll() == [false, false, false])
        try desk.scratch.write(
            "playbook: kernel-reboot\nselector: kubernetes.io/hostname=worker-1\nwait: 0s\nstages: [a, [b, c]]\n",
            to: "up.yaml"
        )
        try await desk.type(
            "evenkeel order make up.yaml --reports reports -o up.order && evenkeel order sign up.order --key kim"
        ).ends(.exited(0))
        let deliver = "evenkeel order deliver up.order --reports reports --to orders"
        try await desk.type("\(deliver) --dry-run").prints("0 of 3 sites ready")
        #expect(try await poll() == [false, false, false])
        try await desk.type(deliver).prints("stage 1 of 2")
        #expect(try await poll() == [true, false, false])
        try await desk.type(deliver).prints("stage 2 of 2")
        #expect(try await poll() == [false, true, true])
        try await desk.type(deliver).prints("all sites are done")
    }

    /// A comment such as `<!-- practice: HALTED -->` marks the screen of the command before it. The command must print
    /// that text, and `evenkeel status` is repeated until it does. `EVENKEEL_RECORD=1` records the screens again.
    @Test(.thorough) func `the commands of the guided ten minutes do what its screens show`() async throws {
        let page = try MarkdownPage(path: Self.guide)
        let commands = Self.commands(in: page)
        var screens: [(range: Range<Int>, lines: [String])] = []
        try await withCluster(Array(try #require(commands.first).text.words.dropFirst())) { terminal in
            for (command, next) in zip(commands, commands.dropFirst().map(\.line) + [page.lines.count]).dropFirst() {
                var result = try await terminal.type("\(command.text.text) 2>&1")
                guard let (expected, range) = Self.screen(in: page, between: command.line, and: next) else {
                    result.ends(.exited(0))
                    continue
                }
                while command.text.command == "evenkeel status",
                    result.output.hasPrefix("RUNNING") || result.output.hasPrefix("STOPPING"),
                    !result.output.contains(expected)
                {
                    result = try await terminal.type("\(command.text.text) 2>&1")
                }
                try #require(result.output.contains(expected), result.transcript)
                #expect(
                    Self.isRecording || page.lines[range].contains { $0.text.contains(expected) },
                    "\(command.text)"
                )
                screens.append((range, result.output.trimmingCharacters(in: .newlines).components(separatedBy: "\n")))
            }
        }
        #expect(screens.count > 5)
        guard Self.isRecording else { return }
        var lines = page.lines.map(\.text)
        for screen in screens.reversed() { lines.replaceSubrange(screen.range, with: screen.lines) }
        try Data(lines.joined(separator: "\n").utf8).write(to: Project.file(Self.guide))
        Issue.record("recorded \(Self.guide)")
    }

    /// Returns the page's commands, each with the number of its line.
    private static func commands(in page: MarkdownPage) -> [(line: Int, text: CommandLineText)] {
        let code = page.lines.filter { $0.kind == .code }.map { (place: "\($0.number)", text: $0.text) }
        return code.filter { !$0.text.hasPrefix("```") }.map {
            (Int($0.place) ?? 0, CommandLineText(place: $0.place, text: $0.text.trimmingCharacters(in: .whitespaces)))
        }
    }

    private static func screen(in page: MarkdownPage, between first: Int, and last: Int) -> (String, Range<Int>)? {
        for index in first..<last {
            guard let text = page.lines[index].text.wholeMatch(of: /<!-- practice: (.+) -->/)?.1 else { continue }
            let end = page.lines[(index + 2)...].firstIndex { $0.text.hasPrefix("```") } ?? page.lines.endIndex
            return (String(text), (index + 2)..<end)
        }
        return nil
    }
}
