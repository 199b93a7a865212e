import Config
import Foundation
import Testing

/// Tests concurrent scripts on one node, in every shell that a node may have, with and without `flock`.
@Suite struct NodeScriptLockTests {
    private struct FakeNode {
        let machine: ShellSandbox
        let shell: [String]

        init(_ shell: [String], _ hasFlock: Bool) throws {
            (machine, self.shell) = (try ShellSandbox(programs: hasFlock ? [:] : ["flock": "exit 1"]), shell)
        }

        func text(_ script: String, node: String = "n", _ ticket: ScriptFencingToken? = nil) throws -> String {
            try RemoteScriptRenderer.render(
                script,
                environment: [:],
                timeout: .seconds(60),
                lock: .init(node: node),
                fencingToken: ticket
            )
        }

        /// - Returns: The script's output, followed by its exit code.
        func run(_ script: String, node: String = "n", _ ticket: ScriptFencingToken? = nil) throws -> String {
            let result = try machine.run(shell + ["-s"], input: text(script, node: node, ticket))
            return "\(result.text)\(result.code)"
        }

        /// Replaces all locks with a stale lock of a killed holder.
        func leaveLock(of holder: String) throws {
            try machine.run(["sh", "-c", "rm -rf ~/.evenkeel-locks; mkdir ~/.evenkeel-locks"])
            try machine.write("\(holder)\n", to: ".evenkeel-locks/lock-n~7")
        }
    }

    @Test(arguments: ShellSandbox.shells, [true, false])
    func `a running script locks only its own node, and its background processes hold no lock`(
        shell: [String],
        hasFlock: Bool
    ) throws {
        let (node, busy) = (try FakeNode(shell, hasFlock), ScriptFencingToken.RejectionReason.busy)
        try node.machine.write(ScriptMark(random: 7).enclosing(node.text("echo same")), to: "same")
        try node.machine.write(node.text("echo other", node: "n/2"), to: "other")
        #expect(try node.run("sh -s <~/other; sh -s <~/same >~/answer") == "other\n\(busy.exitCode)")
        #expect(
            try node.machine.text("answer") == "@evenkeel-7 begin -\n@evenkeel-7 refused busy\n@evenkeel-7 end 75\n"
        )
        #expect(try node.run("sleep 20 >/dev/null 2>&1 & echo $! >~/id") == "0")
        #expect(try node.run("kill $(cat ~/id); echo next; exit 3") == "next\n3")
    }

    @Test(arguments: ShellSandbox.shells, [true, false])
    func `a script of a run that was taken over does not start, and releases the lock`(
        shell: [String],
        hasFlock: Bool
    ) throws {
        let (node, overtaken) = (try FakeNode(shell, hasFlock), ScriptFencingToken.RejectionReason.overtaken.exitCode)
        #expect(try node.run("echo new", ScriptFencingToken(token: 1_800_000_000_007, stepID: "run/0")) == "new\n0")
        #expect(
            try node.run("echo old", ScriptFencingToken(token: 1_800_000_000_006, stepID: "run/0")) == "\(overtaken)"
        )
        #expect(try node.run("echo next", ScriptFencingToken(token: 1_800_000_000_007)) == "next\n0")
        #expect(try node.run("echo by hand") == "by hand\n0", "whoever has no ticket is no run")
    }

    @Test(arguments: ShellSandbox.shells, [true, false])
    func `a script that succeeded is not repeated when its run is resumed`(
        shell: [String],
        hasFlock: Bool
    ) throws {
        let (node, ended) = (try FakeNode(shell, hasFlock), "\(ScriptFencingToken.RejectionReason.ended.exitCode)")
        func run(_ token: Int64, _ work: String, ending code: Int32 = 0, isOnce: Bool = true) throws -> String {
            try node.run(
                "echo ran; exit \(code)",
                ScriptFencingToken(token: token, stepID: work, skipsIfSucceeded: isOnce)
            )
        }
        #expect(try run(1, "run/0", ending: 3) == "ran\n3")
        #expect(try run(2, "run/0") == "ran\n0", "it had failed")
        #expect(try node.run("exit 1", ScriptFencingToken(token: 2)) == "1", "a look leaves no trace")
        #expect(try run(3, "run/0") == ended)
        #expect(try run(3, "run/0", isOnce: false) == "ran\n0", "another attempt is meant")
        let question = ScriptFencingToken(token: 3, stepID: "run/0").forStatusQuery
        #expect(try node.run("exit 1", question) == ended)
        #expect(try run(3, "run/1") == "ran\n0")
        #expect(try node.run("exit 1", question) == "1", "another script has run since")
        #expect(try run(3, "run/0") == "ran\n0")
    }

    @Test(arguments: ShellSandbox.shells, [true, false])
    func `the lock of a killed holder does not block a script`(shell: [String], hasFlock: Bool) throws {
        let node = try FakeNode(shell, hasFlock)
        // The holder's PID now belongs to another process, or the node has rebooted since.
        for holder in ["1 0 x", "4194304 7 x", ""] {
            try node.leaveLock(of: holder)
            #expect(try node.run("echo ran") == "ran\n0", "\(holder)")
            #expect(node.machine.exists(".evenkeel-locks/lock-n~8") == !hasFlock, "\(holder)")
        }
    }

    @Test(arguments: ShellSandbox.shells)
    func `only one of several concurrent scripts takes over a stale lock`(shell: [String]) throws {
        let node = try FakeNode(shell, false)
        try node.machine.write(node.text("mkdir ~/inside || touch ~/two; touch ~/ran; rmdir ~/inside"), to: "other")
        // Starts the scripts as a pipeline, because a shell waits for all commands of a pipeline.
        let starters = Array(repeating: #""$@" -s <~/other >/dev/null 2>&1"#, count: 6).joined(separator: " | ")
        for _ in 1...3 {
            try node.leaveLock(of: "4194304 7 x")
            try node.machine.run(["sh", "-c", starters, "sh"] + shell)
            #expect(node.machine.exists("ran") && !node.machine.exists("two"))
        }
    }

    @Test(arguments: ShellSandbox.shells)
    func `a script continues after the reader of its output has closed`(shell: [String]) throws {
        let node = try FakeNode(shell, true)
        let text = try node.text("seq 1 100000; echo end >&2; touch ~/done")
        #expect(try node.machine.run(["sh", "-c", "\"$@\" -s | head -n 1", "sh"] + shell, input: text).text == "1\n")
        #expect(node.machine.exists("done"))
    }

    @Test(arguments: ShellSandbox.shells, [true, false])
    func `a script still runs if the lock folder cannot be created`(shell: [String], hasFlock: Bool) throws {
        // Root falls back to `/run/evenkeel-locks`, which all tests on this machine share. So the node name must be
        // unique.
        let (node, name) = (try FakeNode(shell, hasFlock), UUID().uuidString)
        try node.machine.write("no folder", to: ".evenkeel-locks")
        #expect(try node.run("echo ran", node: name) == "ran\n0")
        try node.machine.run(["sh", "-c", "rm -f /run/evenkeel-locks/lock-\(name)*"])
    }

    @Test(arguments: ["../../etc/passwd", "a b", "ü", String(repeating: "x", count: 300), ""])
    func `a node name is sanitized for the name of the lock file`(name: String) throws {
        let node = try FakeNode(["sh"], true)
        #expect(try node.run("echo ran", node: name) == "ran\n0")
        let files = try node.machine.run(["sh", "-c", "ls -A ~/.evenkeel-locks"]).text.split(separator: "\n")
        #expect(files.count { !$0.hasSuffix(".process") } == 1)
        #expect(files.allSatisfy { $0.hasPrefix("lock-") && !$0.contains(" ") })
    }
}
