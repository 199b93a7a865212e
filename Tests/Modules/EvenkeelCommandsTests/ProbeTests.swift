import Availability
import Config
import Foundation
import NIOHTTP1
import NIOPosix
import NodeAPI
import NodeAccess
import SSH
import Subprocess
import Support
import TestServers
import Testing

@testable import Monitoring

extension EndToEndTests {
    /// Tests probes and gates against real servers, both directly and through a real sshd.
    struct ProbeTests {
        private typealias Target = AvailabilityProbeSettings.ProbeMethod

        private static func page(_ web: TestWebServer, body: String? = nil) -> Target {
            .http(url: "\(web.url)/healthz", statuses: 200...399, body: body)
        }

        private static func port(_ number: Int) -> Target { .tcp(host: "127.0.0.1", port: number) }

        /// Runs one probe and returns its result without the latency.
        private struct SingleProbeCheck {
            enum ProbeVerdict { case good, failed, missed }

            var prober = DefaultWorkloadProber()

            func callAsFunction(
                _ target: Target,
                via: String? = nil,
                within timeout: Duration = .seconds(20)
            ) async throws -> ProbeVerdict {
                let probe = AvailabilityProbeSettings(
                    workload: "shop/web",
                    name: "up",
                    target: target,
                    timeout: timeout,
                    via: via
                )
                let found = try await prober.runProbe(probe)
                return if case .good = found { .good } else if found == .failed { .failed } else { .missed }
            }
        }

        @Test func `an HTTP probe checks the status and the body, and follows no redirect`() async throws {
            let check = SingleProbeCheck()
            let (page, port) = try await TestWebServer.serve { web async throws -> (Target, Target) in
                #expect(try await check(Self.port(web.port)) == .good)
                #expect(try await check(Self.page(web)) == .good)
                #expect(try await check(Self.page(web, body: "well")) == .good)
                #expect(try await check(Self.page(web, body: "ill")) == .failed)
                web.answer(status: 302, ["Location": "/other"])
                #expect(try await check(Self.page(web)) == .good)
                web.answer(status: 503)
                #expect(try await check(Self.page(web)) == .failed)
                web.stopResponding()
                #expect(try await check(Self.page(web), within: .milliseconds(100)) == .failed)
                return (Self.page(web), Self.port(web.port))
            }
            // A refused connection fails at once, regardless of the timeout.
            #expect(try await check(page, within: .seconds(3600)) == .failed)
            #expect(try await check(port) == .failed)
            try await check.prober.shutdown()
        }

        @Test func `a command is good or failed, and what cannot be run is missed`() async throws {
            let check = SingleProbeCheck()
            #expect(try await check(.command("exit 0")) == .good)
            #expect(try await check(.command("exit 3")) == .failed)
            #expect(try await check(.command("exec sleep 600"), within: .milliseconds(100)) == .failed)
            #expect(try await check(.command("exit 0"), via: "nobody") == .missed)
            try await check.prober.shutdown()
        }

        /// Calls `body` with SSH access to the nodes n-1 and n-2, and the SSH port of n-1. No server listens at the
        /// address of n-2.
        private func withNodes(_ body: (SSHNodeShell, [String: NodeSSHTarget], Int) async throws -> Void) async throws {
            try await ScratchFolder.with { scratch in
                try await TestSSHServer.with(scratch, addresses: ["127.0.78.1"]) { sshd in
                    let options = SSHNodeShell.Options(
                        credentials: [.privateKeyFile(path: scratch.path("client_key"), passphrase: nil)],
                        hostKeys: .strict(KnownHosts(text: try scratch.text("known_hosts"), source: "known_hosts")),
                        retry: SSHRetryPolicy(maxAttempts: 1)
                    )
                    let shell = SSHNodeShell(
                        options,
                        time: MonotonicWallClock(),
                        on: MultiThreadedEventLoopGroup.singleton
                    )
                    let nodes = ["n-1", "n-2"].map { name in
                        let ssh = NodeSSHAddress(
                            host: "127.0.78.\(name.suffix(1))",
                            port: sshd.port,
                            user: NSUserName()
                        )
                        return (name, NodeSSHTarget(node: name, ssh: ssh))
                    }
                    try await body(shell, Dictionary(uniqueKeysWithValues: nodes), sshd.port)
                }
            }
        }

        @Test func `probes through a node give the same results, and an unreachable node counts as missed`()
            async throws
        {
            try await withNodes { shell, nodes, _ in
                let check = SingleProbeCheck(
                    prober: DefaultWorkloadProber(tunnels: AvailabilityProbeSSHTunnels(shell, nodes: nodes))
                )
                try await TestWebServer.serve { web async throws in
                    for target in [Self.page(web, body: "well"), Self.port(web.port), .command("exit 0")] {
                        #expect(try await check(target, via: "n-1") == .good, "\(target)")
                    }
                    #expect(try await check(.command("/no/such/program"), via: "n-1") == .missed)
                    let host = web.requests.last?.headers["host"]
                    #expect(host == ["127.0.0.1:\(web.port)"], "the server is called by its own name")
                    web.answer(status: 500)
                    for target in [Self.page(web), Self.port(1), .command("exit 4")] {
                        #expect(try await check(target, via: "n-1") == .failed, "\(target)")
                        #expect(try await check(target, via: "n-2") == .missed, "\(target)")
                    }
                }
                try await check.prober.shutdown()
            }
        }

        @Test func `a gate can be checked from a node, and its command gets the node's name`() async throws {
            try await withNodes { shell, nodes, port in
                let gates = DefaultHealthGateChecker(nodes: SSHHealthGateChecker(shell, nodes: nodes))
                let (host, own) = ("127.0.78.1", HealthGateSettings.currentNodePlaceholder)
                let cases: [(kind: HealthGateSettings.Kind, via: String, obstacle: String?)] = [
                    (.command(#"test -n "$SSH_CONNECTION" && test "$NODE" = n-1"#), own, nil),
                    (
                        .command("echo no driver; exit 3"), "n-1",
                        "its command exited with status 3 on n-1 (no driver)"
                    ),
                    (.tcp(host: host, port: port), "n-1", nil),
                    (.tcp(host: host, port: 1), "n-1", "127.0.78.1:1 is unreachable from n-1"),
                    (.command("true"), "n-9", "cannot run the check from n-9, because the cluster has no such node"),
                ]
                for (kind, via, obstacle) in cases {
                    let gate = HealthGateSettings(name: "driver", phases: [.nodes], kind: kind, via: via)
                    let found = try await gates.failureReason(of: gate, variables: ["NODE": "n-1"], in: nil)
                    #expect(found == obstacle, "\(kind)")
                }
                try await gates.shutdown()
            }
        }

        @Test func `a Prometheus gate can be checked through a node`() async throws {
            try await withNodes { shell, nodes, _ in
                let gates = DefaultHealthGateChecker(nodes: SSHHealthGateChecker(shell, nodes: nodes))
                try await TestWebServer.serve { web async throws in
                    web.answer(#"{"data":{"resultType":"scalar","result":[1795413600,"2"]}}"#)
                    func failure(below: Double, via: String) async throws -> String? {
                        let kind = HealthGateSettings.Kind.prometheus(
                            query: "up",
                            server: web.url,
                            below: below,
                            above: nil
                        )
                        let gate = HealthGateSettings(name: "errors", kind: kind, via: via)
                        return try await gates.failureReason(of: gate, variables: [:], in: nil)
                    }
                    #expect(try await failure(below: 3, via: "n-1") == nil)
                    #expect(
                        try await failure(below: 1, via: "n-1") == "the query returned 2.0, expected a value below 1.0"
                    )
                    #expect(try await failure(below: 3, via: "n-2")?.hasPrefix("n-2: ") == true)
                }
                try await gates.shutdown()
            }
        }

        @Test func `a watch with probes reports downtime only for the failing probe`() async throws {
            try await SSHClusterFixture.with { site in
                try await TestWebServer.serve { web in
                    let probes = """
                        probes:
                          - {workload: shop/web, name: page, http: "\(web.url)/", every: 250ms, timeout: 20s}
                          - {workload: shop/cart, name: closed, command: "echo look >> looks; false", every: 250ms, timeout: 20s}
                        """
                    try site.configure(probes)
                    let watch = "watch --config evenkeel.yaml --state-dir state".unwrapped
                    let result = try await site.tool.run(watch, with: .terminate) { line in
                        guard line.contains("watching") else { return false }
                        while site.scratch.lines("looks").count < 8 { try await Task.sleep(for: .milliseconds(20)) }
                        return true
                    }
                    result.ends(.exited(0))
                }
                let probes = try await site.run("report --state-dir state --last 1h --output json").json.at("probes")
                try #require(probes.at("name").strings == ["closed", "page"])
                let (closed, page) = (probes.items[0], probes.items[1])
                #expect(closed.at("looks.good").doubleOrNaN == 0 && closed.at("looks.failed").doubleOrNaN > 0)
                #expect(
                    closed.at("figures.secondsDown").doubleOrNaN == closed.at("figures.secondsObserved").doubleOrNaN
                )
                #expect(page.at("looks.good").doubleOrNaN > 0 && page.at("figures.secondsDown").doubleOrNaN == 0)
                #expect(page.at("looks.latency.secondsP99").doubleOrNaN > 0)
                try await site.run("report --state-dir state --last 1h")
                    .prints("still down at the last observation: shop/cart\n", "shop/cart  closed     0")
            }
        }
    }
}
