// Tests SSH logins, login failures, and lost connections.
import ClusterModel
import Config
import NodeAPI
import Rollout
import SSH
import TestClocks
import TestServers
import TestSupport
import Testing

@testable import NodeAccess

@Suite struct ConnectionTests {
    // MARK: Connecting

    @Test func `one login serves all steps of a node, and a closed shell stays closed`() async throws {
        try await SSHTestNode.run { node in
            let shell = node.shell()
            try await shell.checkConnection(node.target)
            let step = PlaybookStep(name: "s", check: "false", run: "echo hello", verify: "true")
            for _ in 0..<3 { #expect(try await shell.perform(step, on: node.target).output == "hello\n") }
            await shell.close()
            await #expect(throws: SSHError.connectionClosed(node.target.endpoint)) {
                try await shell.checkConnection(node.target)
            }
            #expect(try node.logins == 1)
        }
    }

    @Test(arguments: [(0, 2), (2, 32)])
    func `many nodes are reached, through jump hosts or few at a time, and nothing stays open`(
        jumps: Int,
        loginsAtOnce: Int
    )
        async throws
    {
        try await SSHTestNode.run { node in
            node.options.maxConcurrentLogins = loginsAtOnce
            node.options.jumps = Array(repeating: node.target.endpoint, count: jumps)
            let (shell, step) = (node.shell(), PlaybookStep(name: "s", run: "echo \"$NUMBER\""))
            let tasks = (0..<12).map { number in
                Task { try await shell.perform(step, on: node.target("node-\(number)"), ["NUMBER": "\(number)"]) }
            }
            for (number, task) in tasks.enumerated() { #expect(try await task.value.output == "\(number)\n") }
            if jumps == 0 { #expect(try node.logins == 12) }
            await shell.close()
            try await node.expectNoSessions()
        }
    }

    @Test func `a refused command, closed port, wrong key or passphrase, and unknown host give clear errors`()
        async throws
    {
        try await SSHTestNode.run(["ForceCommand false"]) { node in
            func refusal() async -> String {
                let error = await #expect(throws: SSHError.self) { try await node.shell().checkConnection(node.target) }
                return error?.description ?? ""
            }
            #expect(await refusal() == SSHError.commandRefused(node.target.endpoint).description)

            var closed = node.target
            closed.ssh.port = FreePort.take()
            await #expect(throws: SSHError.connectionRefused(closed.endpoint)) {
                try await node.shell().checkConnection(closed)
            }
            await #expect(throws: SSHError.connectionRefused(closed.endpoint)) {
                try await node.shell().perform(PlaybookStep(name: "s", run: "true", retries: 3), on: closed)
            }

            try await SSHKeyPairPool.shared.write(to: node.path("locked"), passphrase: "open sesame")
            node.options.credentials = [.privateKeyFile(path: node.path("locked"), passphrase: "wrong sesame")]
            let locked = await refusal()
            #expect(
                locked == SSHError.wrongPassphrase(path: node.path("locked")).description && !locked.contains("sesame")
            )
            node.options.credentials = [.privateKeyFile(path: node.path("stranger"), passphrase: nil)]
            #expect(await refusal().hasPrefix("\(node.target.endpoint): login refused"))
            node.options.hostKeys = .strict(KnownHosts(text: "", source: "site/known_hosts"))
            let unknown = await refusal()
            #expect(
                unknown.hasPrefix("\(node.target.endpoint): unknown host key") && unknown.contains("site/known_hosts")
            )
        }
    }

    // MARK: Lost connections

    private static let lost = "connection lost; the script may have run, or may still be running"

    /// Returns a script that cuts the connection on its first execution, and succeeds afterwards.
    private func cutOnce(_ mark: String) -> String { "test -e ~/\(mark) && exit 0; touch ~/\(mark); \(cutConnection)" }

    @Test func `a step without a check is done if its script has succeeded after the connection was lost`() async throws
    {
        try await SSHTestNode.run { node in
            let step = PlaybookStep(name: "s", run: "echo >>~/starts; \(cutConnection)\ntest $(wc -l <~/starts) = 1")
            let token = ScriptFencingToken(token: 1, stepID: "run/0", skipsIfSucceeded: true)
            let report = try await node.perform(step, stepGuard: .init(fencingToken: token))
            #expect(report.outcome == .done && report.attempts == 1)
        }
    }

    @Test func `a step survives several lost connections in a row`() async throws {
        try await SSHTestNode.run { node in
            let verify = "echo >>~/tries; test $(wc -l <~/tries) -le 4 || exit 0; \(cutConnection)"
            let report = try await node.perform(PlaybookStep(name: "s", run: "true", verify: verify))
            #expect(report.outcome == .done && report.attempts == 1)
        }
    }

    @Test func `the step's check decides whether a script did its work before the connection broke`() async throws {
        try await SSHTestNode.run { node in
            let done = PlaybookStep(name: "s", check: "test -e ~/a", run: cutOnce("a"), verify: "echo verified")
            let report = try await node.perform(done)
            #expect(report.outcome == .done && report.attempts == 1 && report.output.hasSuffix("verified\n"))
            #expect(try node.logins == 2)
            let once = try await node.perform(PlaybookStep(name: "s", check: "false", run: cutOnce("b")))
            #expect(once.failure == "\(Self.lost), and its check found the work incomplete")
            let twice = try await node.perform(PlaybookStep(name: "s", check: "false", run: cutOnce("c"), retries: 1))
            #expect(twice.outcome == .done && twice.attempts == 2)
        }
    }

    @Test func `a read-only script is repeated when its connection breaks`() async throws {
        try await SSHTestNode.run { node in
            let shell = node.shell()
            let script = "echo asked >>~/asked; \(cutOnce("a"))"
            #expect(try await shell.reconnectingOnce(node.target) { try await $0.execute(script) }.succeeded)
            try await shell.checkConnection(node.target)
            #expect(try node.text("asked") == "asked\nasked\n")
            #expect(try node.logins == 2)
            let checked = PlaybookStep(name: "s", check: cutOnce("check"), run: "exit 1")
            #expect(try await node.perform(checked).outcome == .alreadyDone)
            #expect(try await node.perform(PlaybookStep(name: "s", verify: cutOnce("verify"))).outcome == .done)
        }
    }

    @Test func `a host whose key changes between two steps is refused, naming both keys`() async throws {
        try await SSHTestNode.run { node in
            let (shell, step) = (node.shell(), PlaybookStep(name: "s", run: "true"))
            #expect(try await shell.perform(step, on: node.target).failure == nil)
            try await node.host.kill()
            try await node.host.start(newHostKey: true)
            let refusal = await #expect(throws: SSHError.self) {
                // An existing connection may still work. The next connection must fail.
                for _ in 0..<3 { _ = try await shell.perform(step, on: node.target) }
            }
            let message = refusal?.description ?? ""
            #expect(message.contains("HOST KEY CHANGED") && message.ranges(of: "SHA256:").count == 2)
            await shell.close()
            try await node.expectNoSessions()
        }
    }

    @Test func `a script that outlives its connection is waited for, and never started a second time`()
        async throws
    {
        try await SSHTestNode.run { node in
            let script = "echo begun >>~/begun; \(cutConnection)\nuntil test -e ~/go; do sleep 0.05; done; touch ~/done"
            var step = PlaybookStep(name: "s", run: script, timeout: .seconds(60))
            let first = try await node.perform(step)
            #expect(first.outcome == .failed && first.failure?.description == Self.lost)

            let other = try await node.perform(
                PlaybookStep(name: "s", run: "echo begun >>~/begun", timeout: .seconds(30))
            )
            #expect(
                other.outcome == .failed && other.failure?.description.contains("still running on the node") == true
            )

            step.check = "echo asked >>~/asked; test -e ~/done"
            let time = AutoAdvancingClock { count in
                // The shell polls a few times while the first script still runs. Then the test lets that script finish.
                if count == 3 { try node.write("", to: "go") }
                if count >= 3 { try await wait { node.exists("done") } }
            }
            #expect(try await node.perform(step, time: time) == PlaybookStepResult(name: "s", outcome: .alreadyDone))
            #expect(try node.text("begun") + node.text("asked") == "begun\nasked\n")
            #expect(time.waits.count >= 3)
        }
    }
}
