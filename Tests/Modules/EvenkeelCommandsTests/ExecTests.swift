import Foundation
import Simulation
import Subprocess
import TestServers
import Testing

extension EndToEndTests {
    /// Runs `evenkeel exec` and `evenkeel facts` as processes against a real sshd, without a cluster.
    struct ExecTests {
        private static let addresses = (1...3).map { "127.0.79.\($0)" }

        /// A test folder with SSH keys, a hosts file, and an sshd that serves three machines.
        private struct SSHHostsFixture: CommandWorkspace {
            let scratch: ScratchFolder
            let port: Int

            var login: String {
                "--port \(port) --user \(NSUserName()) --identity client_key --known-hosts known_hosts"
            }
            var exec: String { "exec --hosts-file hosts \(login)" }
            var jump: String { "\(NSUserName())@127.0.79.1:\(port)" }
        }

        private func withHosts(_ body: (SSHHostsFixture) async throws -> Void) async throws {
            try await ScratchFolder.with { scratch in
                try scratch.write("# the rack\n\n" + Self.addresses.joined(separator: "\n") + "\n", to: "hosts")
                try await TestSSHServer.with(scratch, addresses: Self.addresses) {
                    try await body(SSHHostsFixture(scratch: scratch, port: $0.port))
                }
            }
        }

        /// Returns the expected output: these lines for each machine, prefixed with its address.
        private func everywhere(_ lines: String...) -> String {
            Self.addresses.flatMap { address in lines.map { "\(address): \($0)\n" } }.joined()
        }

        @Test func `a command runs once on every address, with its input and the address as a prefix`() async throws {
            try await withHosts { machines in
                let script = "echo out; echo err >&2; echo x >>\(machines.scratch.path("count"))"
                let result = try await machines.run("\(machines.exec) -- '\(script)'")
                #expect(result.output == everywhere("out") && result.errors == everywhere("err"), result.transcript)
                #expect(machines.scratch.lines("count").count == 3)
                try await machines.run(
                    "exec --hosts-file - \(machines.login) -- 'echo hi'",
                    input: "127.0.79.2\n127.0.79.2\n"
                )
                .prints(exactly: "127.0.79.2: hi\n")
                try await machines.run("\(machines.exec) --stdin - -- cat", input: "a\nb\n")
                    .prints(exactly: everywhere("a", "b"))
                try machines.scratch.write("echo \"$1\"\n", to: "script")
                try await machines.run("\(machines.exec) --stdin script -- 'sh -s hi'").prints(
                    exactly: everywhere("hi")
                )
                try await machines.run("\(machines.exec) --jump \(machines.jump) -- 'echo hi'").prints(
                    exactly: everywhere("hi")
                )
            }
        }

        @Test func `facts are a table, and JSON has every machine, also those that cannot be reached`() async throws {
            try await withHosts { machines in
                let facts = "facts --hosts-file hosts \(machines.login)"
                let rows = try await machines.run(facts).output.split(separator: "\n")
                #expect(rows.map { String($0.prefix { $0 != " " }) } == ["NODE"] + Self.addresses)

                let hosts = ["127.0.79.1", "127.0.79.99"]
                try machines.scratch.write(hosts.joined(separator: "\n") + "\n", to: "hosts")
                let metrics = try await machines.run("\(facts) --output openmetrics", exits: 1).output
                #expect(metrics.contains(#"evenkeel_node_updates_known{node="127.0.79.99"} 0.0"#))
                #expect(metrics.ranges(of: "\nevenkeel_node_reboot_required{").count == 1)
                #expect(metrics.hasSuffix("\n# EOF\n"))
                let asked = try await machines.run("\(facts) --output json", exits: 1)
                #expect(asked.errorLines.last == "evenkeel: could not collect facts from 1 of 2 hosts")
                try #require(try asked.json.at("node").strings == hosts)
                let (found, lost) = (try asked.json.items[0].at("facts"), try asked.json.items[1])
                #expect(found.at("kernel").string?.isEmpty == false && found.at("bootID").string?.count == 36)
                #expect(found.at("disks.path").strings.contains("/"))
                #expect(lost.at("facts").isNull && lost.at("error").string?.isEmpty == false)

                try await machines.run("\(machines.exec) -- true", exits: 1).says(
                    "evenkeel: the command failed on 1 of 2 hosts"
                )
                let ran = try await machines.run("\(machines.exec) --output json -- 'exit 3'", exits: 1)
                #expect(ran.errorLines.last == "evenkeel: the command failed on 2 of 2 hosts")
                #expect(try ran.json.at("node").strings == hosts)
                #expect(try ran.json.at("exitStatus") == [3, .null])
                #expect(try ran.json.at("error").items.last?.string?.contains(hosts[1]) == true)
            }
        }

        @Test func `a command is stopped at its timeout, and Ctrl-C reports the interrupted machines`() async throws {
            try await withHosts { machines in
                try await machines.run("\(machines.exec) --timeout 1s -- 'tail -f /dev/null'", exits: 1)
                    .says("evenkeel: the command failed on 3 of 3 hosts")
                // The script exits only on the first machine, and blocks on the others.
                let script =
                    "echo out; echo err >&2; mkdir \(machines.scratch.path("first")) && exit; exec tail -f /dev/null"
                let words = "\(machines.exec) --parallel 1 -- '\(script)'".unwrapped
                let result = try await machines.tool.run(words, with: .interrupt) { $0.hasSuffix(": err") }
                result.ends(.exited(130)).prints(exactly: "127.0.79.1: out\n")
                let last =
                    "evenkeel: interrupted on 2 of 3 machines: commands that had already started may still be running\n"
                #expect(result.errors.hasSuffix(last), result.transcript)
            }
        }

        @Test func `unknown host keys are accepted only on request, and a changed key is rejected`() async throws {
            try await withHosts { machines in
                let (strict, accepting) = (
                    "\(machines.exec) -- true", "\(machines.exec) --accept-new-host-keys -- true"
                )
                try machines.scratch.write("", to: "known_hosts")
                try await machines.run(strict, exits: 1).says("unknown host key")
                try await machines.run(accepting)
                #expect(machines.scratch.lines("known_hosts").count == 3)
                try await machines.run(strict)
                // Replace the known host keys, as after a reinstallation or in a man-in-the-middle attack.
                let stranger = try machines.scratch.text("stranger_key.pub").split(separator: " ")[1]
                try machines.scratch.replace(/AAAA\S+/, with: String(stranger), in: "known_hosts")
                #expect(try await machines.run(accepting, exits: 1).errors.ranges(of: "SHA256:").count > 1)
                #expect(machines.scratch.lines("known_hosts").count == 3)
            }
        }

        @Test func `an encrypted key without a passphrase prompt causes an error about the passphrase`() async throws {
            try await withHosts { machines in
                try await machines.shell("ssh-keygen -q -p -P '' -N 'open sesame' -f client_key")
                try await machines.run("\(machines.exec) -- true", exits: 1).says("passphrase")
            }
        }

        @Test func `the ssh configuration supplies the values that no option or setting gives`() async throws {
            try await withHosts { machines in
                let config = """
                    Host m2
                      HostName 127.0.79.2
                      ProxyJump \(machines.jump)
                    Host m1
                      HostName 127.0.79.1
                    Host *
                      User nobody-at-all
                      Port \(machines.port)
                      IdentityFile \(machines.scratch.path("client_key"))
                      UserKnownHostsFile \(machines.scratch.path("known_hosts"))
                      BindInterface lo
                    """
                try machines.scratch.write(config, to: "ssh_config")
                try machines.scratch.write("m1\nm2\n", to: "hosts")
                try machines.configure("ssh: {config: ssh_config, user: \(NSUserName())}")
                let result = try await machines.run("exec --hosts-file hosts --output json -- 'echo hi'")
                #expect(try result.json.at("node") == ["m1", "m2"])
                #expect(result.errors.ranges(of: "ignores the unsupported option bindinterface").count == 1)
            }
        }
    }
}
