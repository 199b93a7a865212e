import Foundation
import TestServers
import TestSupport
import Testing

extension EndToEndTests {
    /// Checks that `evenkeel exec` and `ssh` connect the same way for the same configuration. Compares the sequence of
    /// servers, the source address, the user and the key.
    struct OpenSSHParityTests {
        /// The ssh configuration lines that precede the common ones, and the expected number of logins.
        typealias ConnectionCase = (config: String, logins: Int)

        private static let first = "Host b1\n HostName 127.0.81.1\n"
        private static let connect = "bash FOLDER/connect %h %p"
        private static let connectionCases: KeyValuePairs<String, ConnectionCase> = [
            "jumps of jumps": ("\(first)Host b2\n HostName 127.0.81.2\n ProxyJump b1\nHost m\n ProxyJump b2", 3),
            "a list of jumps": ("Host m\n ProxyJump 127.0.81.1,127.0.81.2", 3),
            "a command": ("Host m\n ProxyCommand \(connect)", 1),
            "a command before a jump host": ("\(first) ProxyCommand \(connect)\nHost m\n ProxyJump b1", 2),
            "ssh -W": ("\(first)Host m\n ProxyCommand ssh -F FOLDER/ssh_config -W %h:%p b1", 2),
            "a command that is ssh itself": ("\(first)Host m\n ProxyCommand ssh -F FOLDER/ssh_config b1 \(connect)", 2),
            "a first value that wins": ("Host m\n ProxyCommand none\nHost *\n ProxyJump 127.0.81.1", 1),
            "a missing first key": ("Host m\n IdentityFile FOLDER/nothere\n IdentityFile FOLDER/second", 1),
            "an RSA key": ("Host m\n IdentityFile FOLDER/rsa", 1),
            "an RSA key in PEM format": ("Host m\n IdentityFile FOLDER/pem", 1),
            "a certificate": ("Host m\n IdentityFile FOLDER/signed", 1),
            "a certificate of an RSA key elsewhere": (
                "Host m\n IdentityFile FOLDER/signed-rsa\n CertificateFile FOLDER/elsewhere.pub", 1
            ),
            "another name for the server's key": (
                "Host m\n HostKeyAlias machine\n UserKnownHostsFile FOLDER/aliases", 1
            ),
            "any server's key": ("Host m\n StrictHostKeyChecking no\n UserKnownHostsFile /dev/null", 1),
            "an own address": ("Host m\n BindAddress 127.0.81.9", 1),
            "conditions": (
                "Match originalhost m !exec \"test %n != m\"\n ProxyJump 127.0.81.2\nMatch final host 127.*\n"
                    + " IdentityFile FOLDER/second", 2
            ),
        ]

        @Test func `a machine is reached as ssh reaches it`() async throws {
            try await ScratchFolder.with { scratch in
                try scratch.configure("ssh: {config: ssh_config, agent: false}")
                try scratch.write("m\n", to: "hosts")
                try await LoginRecordingServer.with(scratch) { machines in
                    for (name, route) in Self.connectionCases.prefix(
                        TestThoroughness.cases(2, of: Self.connectionCases.count)
                    ) {
                        let config = route.config.replacing("FOLDER", with: scratch.folder) + machines.commonConfig
                        try scratch.write(config, to: "ssh_config")
                        let other = try await scratch.tool.shell(
                            "ssh -F ssh_config -o BatchMode=yes m echo hello </dev/null"
                        )
                        let expected = try machines.takeLogins()
                        // sshd logs extra lines for a certificate, so there may be more entries than logins.
                        #expect(other.output == "hello\n" && expected.count >= route.logins, "\(name): \(other.errors)")
                        let result = try await scratch.run("exec --hosts-file hosts -- 'echo hello'", exits: nil)
                        #expect(result.output == "m: hello\n", "\(name): \(result.errors)")
                        #expect(try machines.takeLogins() == expected, "\(name)")
                    }
                }
            }
        }
    }
}

/// An sshd on three addresses that logs each login, with its test keys.
private struct LoginRecordingServer {
    let scratch: ScratchFolder
    let server: TestSSHServer

    static func with(_ scratch: ScratchFolder, _ body: (LoginRecordingServer) async throws -> Void) async throws {
        let keys = """
            set -e
            make() { ssh-keygen -q -N '' -C test "$@"; }
            for name in host usual second authority signed; do make -t ed25519 -f $name; done
            for name in rsa signed-rsa; do make -t rsa -b 2048 -f $name; done
            make -t rsa -b 2048 -m PEM -f pem
            ssh-keygen -q -s authority -I me -n "$(id -un)" signed.pub signed-rsa.pub
            mv signed-rsa-cert.pub elsewhere.pub
            cat usual.pub second.pub rsa.pub pem.pub >authorized_keys
            echo "machine $(cat host.pub)" >aliases
            """
        try await scratch.shell(keys)
        try scratch.write("exec 3<>/dev/tcp/$1/$2; cat <&3 & cat >&3; kill $!\n", to: "connect")
        try await TestSSHServer.run(
            in: URL(filePath: scratch.folder),
            addresses: (1...3).map { "127.0.81.\($0)" },
            hostKeys: ["host"],
            logins: "authorized_keys",
            settings: ["TrustedUserCAKeys \(scratch.path("authority.pub"))"]
        ) { server in
            try scratch.write(server.knownHostsText, to: "known_hosts")
            try await body(LoginRecordingServer(scratch: scratch, server: server))
        }
    }

    /// The ssh configuration with the defaults for all hosts.
    var commonConfig: String {
        """

        Host m
          HostName 127.0.81.3
        Host *
          Port \(server.port)
          UserKnownHostsFile \(scratch.path("known_hosts"))
          IdentityFile \(scratch.path("usual"))
          IdentitiesOnly yes

        """
    }

    /// Returns the logins since the last call, each with its source and target address, user and key.
    func takeLogins() throws -> [String] {
        var (logins, route) = ([String](), "")
        // sshd ends its lines with CRLF, which Swift treats as one character.
        let lines = try scratch.text("log").split(whereSeparator: \.isNewline)
        for line in lines.map({ $0.split(separator: " ") }) {
            if line.starts(with: ["Connection", "from"]), line.count > 6 { route = "\(line[2]) to \(line[6])" }
            if line.starts(with: ["Accepted"]), line.count > 9 {
                logins.append("\(route) as \(line[3]) by \(line[9...])")
            }
        }
        // Truncating is safe, because the server appends to its log.
        try scratch.write("", to: "log")
        return logins
    }
}
