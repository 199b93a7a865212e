// Checks that a configuration resolves to the same host, user and route as in `ssh` itself.
import Foundation
import TestSupport
import Testing

@testable import SSH

@Suite struct OpenSSHCompatibilityTests {
    /// OpenSSH takes the home folder from the user database and ignores `HOME`.
    private static let environment = SSHConfigLocalEnvironment.current(
        home: getpwuid(getuid()).map { String(cString: $0.pointee.pw_dir) } ?? "/"
    )

    private func compare(_ cases: [SSHConfigCase]) async throws {
        var refused = 0
        try await inFolder { folder in
            for (item, (file, expected)) in zip(cases, try await OpenSSHConfigOracle.ask(cases, in: folder)) {
                let about = "\(item.name)\n\(item.config)\nasked for \(item.host)"
                do {
                    let config = try SSHConfig(file: file, Self.environment)
                    let found = try config.host(item.host)
                    if expected == nil { _ = try config.route(to: found) }
                    #expect(OpenSSHConfigOracle.ResolvedSettings(found) == expected, "\(about)")
                } catch {
                    refused += 1
                    #expect(expected == nil, "\(error)\n\(about)")
                }
            }
        }
        #expect(refused < cases.count / 2)
    }

    @Test func `real configurations resolve as in ssh`() async throws {
        let data = try Data(contentsOf: URL(filePath: testData("ssh-configs.json")))
        try await compare(JSONDecoder().decode([SSHConfigCase].self, from: data))
    }

    @Test func `the version is that of the installed ssh`() {
        #expect(Self.environment.sshVersion()?.hasPrefix("OpenSSH_") == true)
    }

    @Test func `random configurations resolve as in ssh`() async throws {
        try await compare((0..<TestThoroughness.cases(60, of: 1_000)).map(RandomSSHConfig.make))
    }
}

/// Generates random configurations from lines that real configurations have.
private enum RandomSSHConfig {
    private static let names = [
        "n1", "n2", "N1", "web-1", "db1", "db.x", "app.x", "bastion", "10.3.0.9", "10.2", "fd00::1",
    ]
    private static let patterns = [
        "n1", "n?", "N1", "*", "web-*", "db*", "*.x", "10.*", "10.3.0.?", "!db*", "!n1", "!*.x", "bastion", "zz",
        "\"n1\"", "*.corp.example", "'web-1'",
    ]
    private static let criteria = [
        "all", "final", "!final", "canonical", "host n1", "host 10.*", "host *,!db*", "!host db*", "host=\"n1,n2\"",
        "originalhost n1", "!originalhost N1", "originalhost web-*", "user kim", "user ops,tom", "!user kim",
        "localuser root", "!localuser root", "exec true", "exec \"false\"", "!exec \"test %h = n1\"",
        "exec \"test %r = kim\"", "exec \"test %p = 2222\"", "final all", "host *.corp.example",
    ]
    private static let settings = [
        "HostName 10.4.0.1", "HostName %h.corp.example", "HostName 10.1", "HostName Upper.Example", "User kim",
        "User \"tom\"", "User=ops", "USER 'ops'", "Port 2222", "Port = 2200", "Port=\"23\"",
        "IdentityFile ~/.ssh/k_%h_%r", "IdentityFile ${HOME}/k", "IdentityFile /k/%n-%p", "IdentityFile none",
        "IdentityFile /k/a", "IdentityFile /k/%C", "CertificateFile /k/%h-cert.pub", "CertificateFile ~/c",
        "ProxyJump none", "ProxyJump b1", "ProxyJump jo@b1:2222,b2", "ProxyJump ssh://jo@10.3.0.1:2222",
        "ProxyJump %r@10.3.0.1", "ProxyCommand none", "ProxyCommand nc %h %p", "ProxyCommand ssh -W %h:%p b1 # way",
        "ProxyCommand=connect -S \"a b\" %h %p", "HostKeyAlias Alias", "HostKeyAlias %h",
        "UserKnownHostsFile ~/kh /k/%k", "UserKnownHostsFile none", "UserKnownHostsFile %d/%u",
        "GlobalKnownHostsFile /g", "IdentitiesOnly yes", "ForwardAgent yes", "ServerAliveInterval 1m", "Include inc1",
        "Include inc2", "CanonicalizeHostname yes", "CanonicalizeHostname no", "SendEnv LANG LC_*", "# a comment",
        "IgnoreUnknown Us*", "",
    ]
    private static let mistakes = [
        "Usr kim", "Port many", "User", "User \"kim", "User a b", "Compression maybe", "ProxyJump @b", "HostName %n",
        "UserKnownHostsFile /k/%z",
    ]

    static func make(_ seed: Int) -> SSHConfigCase {
        var generator = SplitMix(seed: UInt64(seed))
        func one(_ items: [String]) -> String { items[generator.below(items.count)] }
        let end = generator.below(8) == 0 ? "\r\n" : "\n"
        var text = ""
        func line(_ content: String) {
            let indent = ["", " ", "\t", "    "][generator.below(4)]
            text += indent + content + (generator.below(12) == 0 ? "  \t" : "") + end
        }
        for block in 0..<generator.below(5) + 1 {
            if block > 0 || generator.below(3) > 0 {
                if generator.below(5) < 3 {
                    line("Host " + (0...generator.below(3)).map { _ in one(patterns) }.joined(separator: " "))
                } else {
                    line("Match " + (0...generator.below(2)).map { _ in one(criteria) }.joined(separator: " "))
                }
            }
            for _ in 0..<generator.below(5) { line(one(settings)) }
            if generator.below(60) == 0 { line(one(mistakes)) }
        }
        return SSHConfigCase(name: "seed \(seed)", config: text, host: one(names))
    }
}
