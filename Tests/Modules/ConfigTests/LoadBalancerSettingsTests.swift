import Config
import Testing

@Suite struct LoadBalancerSettingsTests {
    /// The output of `show stat` for an HAProxy with two servers. The server names differ from the host names.
    private static let table = """
        # pxname,svname,qcur,qmax,scur
        web,FRONTEND,,,0
        web,app1,0,0,0
        web,app2,0,0,0
        web,BACKEND,0,0,0
        """

    @Test(
        arguments: [
            (["web/$HOST"], "app1", 0), (["web/$HOST"], "web-1", 1), (["api/$HOST", "web/$HOST"], "app2", 0),
            (["web/$HOST"], "app", 1),
        ] as [([String], String, Int32)]
    )
    func `a host is known to HAProxy only if its server names exist`(
        _ servers: [String],
        _ host: String,
        _ code: Int32
    ) throws {
        let settings = LoadBalancerSettings(via: [], haproxy: "/run/admin.sock", servers: servers)
        let answer = "cat >/dev/null\ncat <<'END'\n\(Self.table)\nEND\n"
        let known = try #require(settings.hasHostScript)
        #expect(try run(known, host, socat: answer).code == code)
    }

    @Test func `the HAProxy scripts set a server to drain, then maint, then ready`() throws {
        let settings = LoadBalancerSettings(via: [], haproxy: "/run/admin.sock", servers: ["web/$HOST"])
        let states = try [settings.drainScript, #require(settings.disableScript), settings.enableScript].map { script in
            // The fake `socat` echoes the HAProxy command, and the script prints it as an error reply.
            try run(script, "app1", socat: "cat").text
        }
        #expect(states == ["drain", "maint", "ready"].map { "set server web/app1 state \($0)\n" })
    }

    @Test func `the state script names the servers of each host as the shell expands them`() throws {
        let settings = LoadBalancerSettings(via: [], haproxy: "/run/admin.sock", servers: ["web/${HOST%%.*}"])
        let script = try #require(settings.stateScript)
        let output = try run("set -- a.lan b.lan\n\(script)", "", socat: "cat").text
        #expect(output == "host a.lan web/a\nhost b.lan web/b\nshow stat\n")
    }

    @Test func `the user's own commands give no way to read the state`() {
        #expect(LoadBalancerSettings(drainScript: "true", enableScript: "true").stateScript == nil)
    }

    /// Runs a script from the settings with a fake `socat`.
    private func run(
        _ script: String,
        _ host: String,
        socat: String
    ) throws -> (text: String, errors: String, code: Int32) {
        try ShellSandbox(programs: ["socat": socat]).run(["HOST=\(host)", "sh", "-c", script])
    }
}
