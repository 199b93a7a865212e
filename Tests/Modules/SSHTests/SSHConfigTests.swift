// Tests reading the user's ssh configuration.
import Foundation
import Support
import TestSupport
import Testing

@testable import SSH

@Suite struct SSHConfigTests {
    private func environment(
        _ files: [String: String],
        _ variables: [String: String] = [:],
        names: [String: String] = [:]
    ) -> SSHConfigLocalEnvironment {
        SSHConfigLocalEnvironment(
            home: "/home/ops",
            localUser: "ops",
            variable: { variables[$0] },
            homeDirectoryOf: { $0 == "kim" ? "/home/kim" : nil },
            contents: { files[$0] },
            glob: { pattern in files.keys.filter { GlobPattern(pattern).matches($0) }.sorted() },
            commandSucceeds: { $0 == "yes" },
            canonicalName: { names[$0] }
        )
    }

    private func config(_ text: String, names: [String: String] = [:]) throws -> SSHConfig {
        try SSHConfig(file: "config", environment(["config": text], names: names))
    }

    private func errorMessage(_ text: String, about host: String = "a") -> String? {
        do {
            let config = try config(text)
            _ = try config.route(to: config.host(host))
            return nil
        } catch { return "\(error)" }
    }

    // MARK: Files

    @Test func `the user's file overrides the system's, and an explicit file replaces both`() throws {
        let files = [
            "/home/ops/.ssh/config": "User one", "/etc/ssh/ssh_config": "User two\nPort 2\nInclude more",
            "/etc/ssh/more": "HostKeyAlias x", "other": "Port 3",
        ]
        let usual = try SSHConfig(environment(files)).host("a")
        #expect(usual.user == "one" && usual.port == 2 && usual.hostKeyAlias == "x")
        let named = try SSHConfig(file: "other", environment(files)).host("a")
        #expect(named.user == "ops" && named.port == 3)
        #expect(try SSHConfig(file: "none", environment(files)).host("a").port == 22)
    }

    @Test(arguments: [(0o600, true), (0o644, true), (0o664, false), (0o646, false)])
    func `a file is guarded unless its group or others may write to it`(mode: Int, isGuarded: Bool) throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "evenkeel-\(UUID().uuidString)")
        try Data().write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: file.path)
        #expect(POSIXCalls.hasSafePermissions(file.path) == isGuarded)
    }

    @Test func `a file that others may write to is refused, as it may name commands`() {
        var surroundings = environment(["/home/ops/.ssh/config": "User one"])
        surroundings.hasSafePermissions = { _ in false }
        let error = #expect(throws: SSHConfigError.self) { try SSHConfig(surroundings) }
        #expect(
            error?.description.hasPrefix("`ssh` rejects /home/ops/.ssh/config because other users can write to it")
                == true
        )
    }

    @Test func `an include loop is reported with its line`() {
        let files = ["/home/ops/.ssh/config": "Include loop", "/home/ops/.ssh/loop": "\nInclude loop"]
        let error = #expect(throws: SSHConfigError.self) { try SSHConfig(environment(files)) }
        #expect(error?.description.hasPrefix("/home/ops/.ssh/loop:2: Include directives are nested more than") == true)
    }

    @Test(arguments: [
        ("User kim\nUsr kim", "config:2: `ssh` rejects this file because of the unknown option `usr`"),
        ("Host b\nPort many", "config:2: port takes a port"),
        ("Host b\nPort", "config:2: Port has no value"), ("User \"kim", "config:1: unterminated quote"),
        ("Match user", "config:1: `Match user` has no value"),
        ("Match moon full\n Port 7", "config:1: unknown Match criterion `moon`"),
        ("Match version *\n Port 7", "install ssh"),
        ("Match localnetwork home\n Port 7", "has an invalid value: use a network"),
        ("HostName %n", "unknown token `%n`"), ("IdentityFile ${NONE}", "the variable NONE is not set"),
        (
            "ProxyJump b",
            "the ssh config has a ProxyJump loop (b through b): add a `Host b` block with `ProxyJump none`"
        ),
    ])
    func `an invalid configuration gives a one-line error with its location`(text: String, clue: String) {
        #expect(errorMessage(text)?.contains(clue) == true, "\(errorMessage(text) ?? "nothing")")
    }

    // MARK: Options

    @Test func `an unsupported option is reported only for the hosts that it applies to`() throws {
        let config = try config("ForwardAgent yes\nHost a\n BindInterface eth0\nHost b\n BindInterface none")
        #expect(
            try config.host("a").unsupportedOptionWarnings == [
                "config:3: Evenkeel ignores the unsupported option bindinterface"
            ]
        )
        #expect(try config.host("b").unsupportedOptionWarnings.isEmpty)
    }

    @Test(arguments: [
        ("~/agent.sock", ResolvedSSHHost.IdentityAgent.socket("/home/ops/agent.sock")), ("none", .none),
        ("SSH_AUTH_SOCK", .environment), ("$OTHER", .socket("/other")), ("$UNSET", .none),
        ("${OTHER}.2", .socket("/other.2")), ("~kim/a", .socket("/home/kim/a")),
    ])
    func `an agent is named in several ways`(value: String, agent: ResolvedSSHHost.IdentityAgent) throws {
        let surroundings = environment(["config": "IdentityAgent \(value)"], ["OTHER": "/other"])
        #expect(try SSHConfig(file: "config", surroundings).host("a").agent == agent)
    }

    @Test(arguments: [
        ("accept-new", true), ("no", true), ("off", true), ("yes", false), ("ask", false),
    ])
    func `new servers are trusted where the configuration says so`(value: String, accepts: Bool) throws {
        #expect(try config("StrictHostKeyChecking \(value)").host("a").acceptsNewHostKeys == accepts)
    }

    // MARK: Conditions

    @Test func `an unknown Match condition is an error only if it would change the result`() throws {
        let text =
            "Port 7\nMatch moon full\n Port 9\n ForwardAgent yes\nMatch host b moon full\n User x\nHost *\n User y"
        let found = try config(text).host("a")
        #expect(found.port == 7 && found.user == "y")
        #expect(errorMessage(text, about: "b")?.hasPrefix("config:5: unknown Match criterion `moon`") == true)
    }

    @Test(arguments: [
        ("localnetwork 10.0.0.0/8", true), ("localnetwork 192.168.0.0/16,10.0.0.0/8", true),
        ("localnetwork 192.168.0.0/16", false), ("!localnetwork 192.168.0.0/16", true),
        ("tagged office", true), ("tagged home,off*", true), ("tagged home", false), ("tagged \"\"", false),
        ("version OpenSSH_9.*", true), ("version OpenSSH_10.*", false), ("sessiontype exec", true),
        ("sessiontype shell,none", false), ("command \"*\"", true), ("command \"git *\"", false),
        ("command \"\"", false),
        ("tagged office !localnetwork 10.0.0.0/8", false),
    ])
    func `the conditions of newer versions hold as in ssh`(condition: String, holds: Bool) throws {
        var surroundings = environment(["config": "Tag office\nMatch \(condition)\n User x"])
        surroundings.isInNetwork = { $0.hasPrefix("10.") }
        surroundings.sshVersion = { "OpenSSH_9.2p1 Debian-2" }
        #expect(try SSHConfig(file: "config", surroundings).host("a").user == (holds ? "x" : "ops"))
    }

    @Test func `names of files and users may depend on the server and on variables`() throws {
        let files = [
            "config": "Include /conf/%n ${MORE}/x ${NONE}/y\nHost *\n User %u-${MORE}",
            "/conf/web": "Port 7\nIdentityFile /k/%j", "/more/x": "ProxyJump kim@b1,b2:2", "/conf/db": "User %%",
        ]
        let config = try SSHConfig(file: "config", environment(files, ["MORE": "/more"]))
        let web = try config.host("web")
        #expect(web.port == 7 && web.user == "ops-/more" && web.identityFiles == ["/k/b2"])
        #expect(try config.host("db").user == "%")
        #expect(try config.host("web", [.user("%u")]).user == "%u")
    }

    // MARK: Names

    @Test func `explicit options win, and a fallback address applies only without a HostName`() throws {
        let config = try config("Host w*\n User core\nHost 10.*\n Port 2\n User late\nHost w2\n HostName h")
        let found = try config.host("w1", address: "10.0.0.1")
        #expect(found.host == "10.0.0.1" && found.port == 2 && found.user == "core")
        #expect(try config.host("w2", address: "10.0.0.1").host == "h")
        let given = try config.host("w2", [.user("me"), .port(7)], at: "10.0.0.2")
        #expect(given.host == "10.0.0.2" && given.port == 7 && given.user == "me")
    }

    @Test func `a short name becomes the first canonical name that resolves, which Host then matches`() throws {
        let text = """
            CanonicalizeHostname yes
            CanonicalDomains a.example b.example
            CanonicalizePermittedCNAMEs *.b.example:*.c.example
            Host *.b.example
              User b
            Host *.c.example
              User c
            """
        let names = ["web.b.example.": "", "db.b.example.": "db.c.example", "api.b.example.": "other.example"]
        let config = try config(text, names: names)
        #expect(try config.host("WEB").host == "web.b.example")
        #expect(try config.host("web").user == "b")
        #expect(try config.host("db").host == "db.c.example")
        #expect(try config.host("db").user == "c")
        #expect(try config.host("api").host == "api.b.example")
        #expect(try config.host("x.y.z").host == "x.y.z")
        #expect(try config.host("nowhere").user == "ops")
        #expect(errorMessage("CanonicalizeFallbackLocal no\n" + text)?.contains("cannot resolve a in any of") == true)
    }

    // MARK: Proxies and jump hosts

    private func route(_ text: String, to name: String) throws -> [String] {
        let config = try config(text)
        let way = try config.route(to: config.host(name))
        return [way.proxyCommand].compactMap(\.self) + way.jumpHosts.map { "\($0.user)@\($0.host):\($0.port)" }
    }

    @Test func `jump hosts have their own routes and users`() throws {
        let text = """
            Host a\n HostName 10.0.0.1\n User one
            Host b\n HostName 10.0.0.2\n Port 2\n ProxyJump a
            Host c\n ProxyJump b\n User three
            Host d\n ProxyJump x,kim@b:3
            Host e\n ProxyCommand connect %n %h %p %r\n HostName 10.0.0.5
            Host f\n ProxyJump e
            Host g\n ProxyJump %r@a\n User seven
            """
        #expect(try route(text, to: "a").isEmpty)
        #expect(try route(text, to: "c") == ["one@10.0.0.1:22", "ops@10.0.0.2:2"])
        #expect(try route(text, to: "d") == ["ops@x:22", "kim@10.0.0.2:3"])
        #expect(try route(text, to: "f") == ["connect e 10.0.0.5 22 ops", "ops@10.0.0.5:22"])
        #expect(try route(text, to: "g") == ["seven@10.0.0.1:22"])
    }

    @Test(arguments: [
        ("ssh -F config -W %h:%p b", ["ops@10.0.0.2:2"]),
        ("exec /usr/bin/ssh -qF config -W [%h]:%p kim@b 2>/dev/null", ["kim@10.0.0.2:2"]),
        ("ssh -F config b -l %r -p 9 -J a -oUser=late -W%h:%p", ["ops@a:22", "root@10.0.0.2:9"]),
        ("ssh -W %h:%p b", ["ssh -W n:22 b"]), ("ssh -F config b nc %h %p", ["ssh -F config b nc n 22"]),
        ("ssh -F config -W %h:%p b | tee x", ["ssh -F config -W n:22 b | tee x"]),
        ("ssh -F config -W other:22 b", ["ssh -F config -W other:22 b"]),
    ])
    func `a command that only forwards is a jump host, and any other is run`(command: String, way: [String]) throws {
        let text = "Host b\n HostName 10.0.0.2\n Port 2\nHost n\n User root\n ProxyCommand \(command)"
        #expect(try self.route(text, to: "n") == way)
    }

    @Test(
        arguments: [
            ("bastion", "bastion", nil, nil), ("ops@b:22", "b", 22, "ops"), ("[fd00::1]:2222", "fd00::1", 2222, nil),
            ("fd00::1", "fd00::1", nil, nil), ("ssh://u@h:1", "h", 1, "u"), ("a@b@c", "c", nil, "a@b"),
            ("h:", "h", nil, nil),
        ] as [(String, String, Int?, String?)]
    )
    func `a jump host is written in several ways`(text: String, host: String, port: Int?, user: String?) throws {
        let jump = try #require(SSHJumpHost(text))
        #expect(jump.host == host && jump.port == port && jump.user == user)
    }

    @Test(arguments: ["", "@h", "h:0", "h:x", "h:65536", "[::1", "[::1]x", "a b", "u@"])
    func `an invalid jump host is rejected`(text: String) { #expect(SSHJumpHost(text) == nil) }

    // MARK: Random input

    private static let tokens = [
        "Host", "Match", "Include", "User", "Port", "IdentityFile", "ProxyJump", "host", "all", "exec", "*", "!", "?",
        "\"", "=", "#", "%", "${", "}", "$HOME", "%h", "%%", "~/", "a,b", "@", ":", "[", "]", " ", "\t", "\r", "\n",
        "\0", "ü", "日本", "22", "none", "yes", "\\", "'", "conf.d/*", "ProxyCommand", "ssh", "-W", "%h:%p", "final",
    ]

    @Test(arguments: 0..<200)
    func `no text makes the reader fail or hang`(seed: Int) {
        var generator = SplitMix(seed: UInt64(seed))
        var text = ""
        for _ in 0..<generator.below(400) {
            text += Self.tokens[generator.below(Self.tokens.count)]
            if generator.below(3) == 0 { text += " " }
        }
        for line in [text] + text.split(separator: "\n").map(String.init) {
            let surroundings = environment(["config": line, "/home/ops/.ssh/conf.d/a": "User x"])
            guard let config = try? SSHConfig(file: "config", surroundings) else { continue }
            for name in ["a", "", "*", "ü", line] { _ = try? config.route(to: config.host(name, [.user(name)])) }
        }
    }
}
