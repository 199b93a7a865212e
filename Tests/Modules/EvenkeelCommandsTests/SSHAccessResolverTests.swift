import ArgumentParser
import Config
import Foundation
import NodeAPI
import Support
import Testing

@testable import EvenkeelCommands
@testable import NodeAccess
@testable import SSH

/// Tests the precedence of the command line, the settings and the ssh configuration. Also tests the sudo password and
/// SSH keys.
struct SSHAccessResolverTests {
    private static let config = """
        Host w1
          HostName 10.0.0.1
        Host *
          User of-config
          Port 2022
        """

    private func access(_ settings: String, _ flags: [String], in scratch: ScratchFolder) throws -> SSHAccessResolver {
        try scratch.write(Self.config, to: "ssh_config")
        var settings = try Settings.load(file: "e", text: settings)
        settings.ssh.config = scratch.path("ssh_config")
        settings.ssh.explicitKeys.insert("config")
        return try SSHAccessResolver(settings, try ClusterOptions.parse(flags))
    }

    @Test(arguments: [
        ("", [] as [String], NodeSSHAddress(host: "10.0.0.1", port: 2022, user: "of-config")),
        ("ssh: {user: of-site}", [], NodeSSHAddress(host: "10.0.0.1", port: 2022, user: "of-site")),
        (
            "ssh: {user: of-site}\nnodes: [{match: {name: w1}, ssh: {host: h, port: 9, user: of-node}}]", [],
            NodeSSHAddress(host: "h", port: 9, user: "of-node")
        ),
        (
            "nodes: [{match: {name: w1}, ssh: {port: 9, user: of-node}}]", ["--user", "me", "--port", "7"],
            NodeSSHAddress(host: "10.0.0.1", port: 7, user: "me")
        ),
    ])
    func `the command line comes first, then the settings, then the ssh configuration`(
        settings: String,
        flags: [String],
        ssh: NodeSSHAddress
    ) async throws {
        try await ScratchFolder.with { scratch in
            var access = try access(settings, flags, in: scratch)
            #expect(access.target("w1", address: "192.0.2.1").ssh == ssh)
        }
    }

    @Test func `a node that the ssh configuration does not rename is reached at the cluster's address`() async throws {
        try await ScratchFolder.with { scratch in
            var access = try access("", [], in: scratch)
            #expect(access.target("w2", address: "192.0.2.2").ssh.host == "192.0.2.2")
            #expect(access.target("w3").ssh.host == "w3")
        }
    }

    // MARK: sudo

    private func password(_ text: String, mode: Int, in scratch: ScratchFolder) throws -> String? {
        let file = try scratch.write(text, to: "password", mode: mode)
        return try SudoOptions.parse(["--sudo-password-file", file]).password(orFrom: nil)
    }

    @Test func `sudo's password is the first line of a private file`() async throws {
        try await ScratchFolder.with { scratch in
            let given = try password(" hunter 2 \nmore\n", mode: 0o600, in: scratch)
            #expect(given == " hunter 2 ")
            let options = try SudoOptions.parse([])
            #expect(try options.password(orFrom: nil) == nil)
            #expect(try options.password(orFrom: scratch.path("password")) == " hunter 2 ")
        }
    }

    @Test(arguments: [
        ("hunter2\n", 0o644, "contains the password, but other users can access it (mode 644)"),
        ("\nhunter2\n", 0o600, "is empty: put the password on that line"),
    ])
    func `a file that others may read, or an empty one, is refused without showing it`(
        text: String,
        mode: Int,
        clue: String
    ) async throws {
        try await ScratchFolder.with { scratch in
            let error = #expect(throws: UserError.self) { try password(text, mode: mode, in: scratch) }
            #expect(error?.description.contains(clue) == true)
            #expect(error?.description.contains("hunter2") == false)
        }
    }

    @Test func `two sources for the sudo password are a usage error`() {
        #expect(throws: (any Error).self) {
            try SudoOptions.parse(["--ask-sudo-password", "--sudo-password-file", "x"])
        }
    }

    // MARK: Keys

    private func host(_ lines: String, home: String) throws -> ResolvedSSHHost {
        var surroundings = SSHConfigLocalEnvironment(home: home, localUser: "ops")
        surroundings.contents = { _ in lines }
        return try SSHConfig(file: "config", surroundings).host("w1")
    }

    @Test func `a missing SSH key is one error before any login`() async throws {
        try await ScratchFolder.with { scratch in
            let host = try host("", home: scratch.folder)
            var loader = SSHCredentialLoader(SSHSettings(), agentSocket: nil, ask: nil)
            let error = await #expect(throws: UserError.self) { try await loader.credentials(host, identity: nil) }
            #expect(error?.description.contains("no SSH key found") == true)
            #expect(error?.description.contains("--identity") == true)
        }
    }

    @Test func `missing key files are skipped, and certificates next to existing keys are used`() async throws {
        try await ScratchFolder.with { scratch in
            try await scratch.shell("ssh-keygen -q -t ed25519 -N '' -f second && cp second.pub second-cert.pub")
            let folder = scratch.folder
            let host = try host("IdentityFile \(folder)/first\nIdentityFile \(folder)/second", home: folder)
            var loader = SSHCredentialLoader(SSHSettings(), agentSocket: nil, ask: nil)
            #expect(
                try await loader.credentials(host, identity: nil) == [
                    .certificateFile(path: "\(folder)/second-cert.pub"),
                    .privateKeyFile(path: "\(folder)/second", passphrase: nil),
                ]
            )
        }
    }

    @Test func `the passphrase of a key is asked for once, however many nodes use it`() async throws {
        try await ScratchFolder.with { scratch in
            try await scratch.shell("ssh-keygen -q -t ed25519 -N 'open sesame' -f key")
            var asked: [String] = []
            var loader = SSHCredentialLoader(SSHSettings(), agentSocket: nil) { what in
                asked.append(what)
                return "open sesame"
            }
            let host = try host("", home: scratch.folder)
            for _ in 0..<3 { #expect(try await loader.credentials(host, identity: scratch.path("key")).count == 1) }
            #expect(asked == ["passphrase for \(scratch.path("key"))"])
        }
    }
}
