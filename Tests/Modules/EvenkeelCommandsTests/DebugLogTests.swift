import Foundation
import Simulation
import TestServers
import Testing

extension ScratchFolder {
    /// Expects an entry of the file `debug.log` that contains all of these texts.
    func expectLogEntry(_ texts: String..., sourceLocation: SourceLocation = #_sourceLocation) {
        let isLogged = lines("debug.log").contains { line in texts.allSatisfy { line.contains($0) } }
        #expect(isLogged, "\(texts)", sourceLocation: sourceLocation)
    }
}

extension RunFeatureTests {
    /// `--debug` and `--log-file`, with the real program.
    struct DebugLogTests {
        private static func isEntry(_ line: some StringProtocol) -> Bool {
            String(line).prefixMatch(of: /[0-9-]+T[0-9:.]+Z \[[0-9]+\] [a-z]+ [a-z-]+/) != nil
        }

        @Test func `the log changes no output, and its file is private and appended to`() async throws {
            try await APIOnlyFixture.with { site in
                let plain = try await site.run("lock show --output json")
                let debug = try await site.run("--debug lock show --output json").says("kubernetes request method=GET")
                #expect(debug.output == plain.output)
                #expect(debug.errorLines.filter { !Self.isEntry($0) } == plain.errorLines)
                for line in [
                    "--log-file debug.log lock show --output json", "lock --log-file=debug.log show --output json",
                ] {
                    let logged = try await site.run(line).prints(exactly: plain.output)
                    #expect(logged.errors == plain.errors)
                }
                #expect(
                    site.scratch.lines("debug.log").count { $0.contains(#"command started name="lock show""#) } == 2
                )
                let attributes = try FileManager.default.attributesOfItem(atPath: site.scratch.path("debug.log"))
                #expect(attributes[.posixPermissions] as? Int == 0o600)
            }
        }

        @Test func `a log file that cannot be written stops the command before it changes anything`() async throws {
            try await APIOnlyFixture.with { site in
                try await site.run("cordon worker-1 --log-file missing/log", exits: 64)
                    .complains("cannot write to the log file missing/log")
                #expect(await site.cordoned() == [])
            }
        }

        @Test func `a retry is logged with its attempt, its delay and its cause`() async throws {
            try await APIOnlyFixture.with { site in
                await site.server.withCluster { ($0.faults.overloadRetryAfter, $0.faults.overloadedRequests) = (1, 1) }
                try await site.run("lock show --log-file debug.log")
                site.scratch.expectLogEntry("kubernetes request method=GET", "status=429 duration=")
                site.scratch.expectLogEntry("retry kubernetes attempt=1 delay=1000ms error=ClusterAPIError.unreachable")
            }
        }

        @Test func `a dropped error is logged with its file and line`() async throws {
            try await ScratchFolder.with { scratch in
                try await EvenkeelProcess(folder: scratch.folder).run("status --log-file debug.log".unwrapped).omits(
                    "dropped"
                )
                scratch.expectLogEntry("error dropped at=", ".swift:", "No such file or directory")
            }
        }

        @Test func `a run on a terminal draws no live table between the lines of the log`() async throws {
            try await SSHClusterFixture.planned { site in
                let command = #"env -u NO_COLOR TERM=xterm script -qefc "$0 run plan.json OPTION >/dev/null" screen"#
                let cursorMove = #/\x1B\[[0-9]*[AJK]/#
                try await site.shell(command.replacing("OPTION", with: "--log-file debug.log"))
                #expect(try site.scratch.text("screen").contains(cursorMove))
                try await site.plan()
                try await site.shell(command.replacing("OPTION", with: "--debug"))
                let screen = try site.scratch.text("screen")
                #expect(screen.contains("kubernetes request") && !screen.contains(cursorMove))
            }
        }

        @Test func `the runs that maintain starts log too, and a failure keeps its reason`() async throws {
            try await SSHClusterFixture.with { site in
                try site.configure(
                    """
                    maintenance:
                      - {name: none, playbook: count.yaml, windows: ["daily 00:00-24:00"], selector: pool=none}
                      - {name: all, playbook: count.yaml, windows: ["daily 00:00-24:00"], selector: role!=bystander}
                    """
                )
                let result = try await site.run("maintain --once --debug --log-file debug.log", exits: 6)
                await site.expectDoneOnce()
                site.scratch.expectLogEntry(#"ssh command node=worker-1 purpose="step count""#)
                #expect(
                    Set(result.errorLines.filter(Self.isEntry).map(String.init)) == Set(site.scratch.lines("debug.log"))
                )
                try await site.run("status").prints("no nodes match the selector `pool=none`")
            }
        }

        @Test func `a run logs its requests and commands, and none of its secrets`() async throws {
            let script = """
                echo "hunter2-output $TOKEN" >&2 # hunter2-script
                test -e "$SERVICED.failed" || { touch "$SERVICED.failed"; exit 3; }
                \(SSHClusterFixture.countingScript)
                """
            let answer: TestWebServer.ResponseScript = { asked in
                if asked.path.contains("/hook/") { return .text("hunter2-response", status: 500) }
                return .text(#"{"status":"success","data":{"resultType":"scalar","result":[1,"0"]},"x":"hunter2"}"#)
            }
            try await SSHClusterFixture.with(script: script) { site in
                try await TestWebServer.serve(answer) { web in
                    let url = "http://hunter2-user:hunter2-password@127.0.0.1:\(web.port)/hunter2-path"
                    try site.requireToken("hunter2-input")
                    try site.scratch.replace("    timeout:", with: "    retries: 1\n    timeout:", in: "count.yaml")
                    try site.configure(
                        """
                        hooks:
                          - {on: [started], webhook: "\(url)/hook/?k=hunter2", retries: 1, body: {text: hunter2-body}}
                          - {on: [started], command: "echo hunter2-command; exit 7", retries: 0}
                        probes:
                          - {workload: shop/web, http: "\(url)?k=hunter2"}
                          - {workload: shop/cart, command: "echo hunter2-probe", via: worker-1}
                        gates:
                          - {name: web, at: [campaign], http: "\(url)?k=hunter2"}
                          - {name: errors, at: [campaign], prometheus: hunter2, server: "\(url)", below: 1}
                        """
                    )
                    try await site.plan()
                    try await Self.requiringToken("hunter2-bearer", site) {
                        try await site.run("run plan.json --input-file secrets --log-file debug.log")
                    }
                    #expect(web.requests.contains { $0.body.contains("hunter2-body") })
                    let server = "server=127.0.0.1:\(web.port)"
                    site.scratch.expectLogEntry("hook request method=POST \(server) status=500")
                    site.scratch.expectLogEntry("probe request method=GET \(server) status=200")
                    site.scratch.expectLogEntry("gate request method=GET \(server) status=200")
                    site.scratch.expectLogEntry("prometheus request method=GET \(server) path=/api/v1/query status=200")
                }
                site.scratch.expectLogEntry("kubernetes request method=POST", "/eviction status=201 duration=")
                site.scratch.expectLogEntry("kubernetes watch-started", "path=/api/v1/pods?watch=1", "status=200")
                site.scratch.expectLogEntry("kubernetes watch-ended", "path=/api/v1/pods?watch=1")
                site.scratch.expectLogEntry("ssh connect node=worker-1", "duration=")
                site.scratch.expectLogEntry("ssh command node=worker-", #"purpose="step count""#, "exit=3 duration=")
                site.scratch.expectLogEntry("ssh command node=worker-1 purpose=probe")
                site.scratch.expectLogEntry("local command exit=7")
                site.scratch.expectLogEntry("retry step node=worker-", "step=count attempt=1 delay=")
                site.scratch.expectLogEntry("retry hook event=started attempt=1 delay=1000ms")
                let secrets = ["hunter2", "Bearer"] + site.scratch.lines("client_key") + site.scratch.lines("tls.key")
                let log = try site.scratch.text("debug.log")
                #expect(secrets.filter { $0.count > 5 && log.contains($0) } == [])
                #expect(site.scratch.lines("debug.log").filter { !Self.isEntry($0) } == [])
            }
        }

        /// Puts TLS in front of the API server while `body` runs, because Evenkeel sends a token only over TLS.
        private static func requiringToken(
            _ token: String,
            _ site: SSHClusterFixture,
            _ body: () async throws -> Void
        ) async throws {
            try await site.shell(
                "openssl req -x509 -newkey ed25519 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt"
            )
            let address = "\(try await site.server.address)"
            let front = TLSProxy(certificate: try site.scratch.text("tls.crt"), key: try site.scratch.text("tls.key"))
            try await front.serve(to: try #require(URL(string: address)?.port)) { port in
                await site.server.withCluster { $0.options.bearerToken = token }
                let secure = #""https://127.0.0.1:\#(port)", certificate-authority: tls.crt"#
                try site.scratch.replace(#""\#(address)""#, with: secure, in: "kubeconfig")
                try site.scratch.replace("user: {}", with: "user: {token: \(token)}", in: "kubeconfig")
                try await body()
            }
        }
    }
}
