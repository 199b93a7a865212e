// Tests silent connections: a peer that has vanished, and connections that are only idle.
import Foundation
import SSH
import TestServers
import TestSupport
import Testing

@Suite struct DeadPeerTests {
    /// The three cases run concurrently, because each takes seconds of real time.
    @Test func `silence ends a connection only where the other side is gone`() async throws {
        async let gone: Void = goneMachineIsNoticed()
        async let asked: Void = idleConnectionAnswersTheServer()
        async let behind: Void = idleServerBehindJumpHostStays()
        _ = try await (gone, asked, behind)
    }

    private func idleConnectionAnswersTheServer() async throws {
        try await TestSSHServer.connected(["ClientAliveInterval 1", "ClientAliveCountMax 1"]) { server, idle in
            try await idle.expectUsable()
            _ = try await server.connect().execute("sleep 4")
            try await idle.expectUsable()
        }
    }

    private func idleServerBehindJumpHostStays() async throws {
        try await TestSSHServer.connected { server, jump in
            let last = try await server.connect(timeouts: SSHTimeouts(keepalive: .milliseconds(500)), through: jump)
            // The command is silent for longer than the three keepalive intervals after which a connection counts as
            // lost.
            #expect(try await last.output(of: "sleep 2; echo on") == "on\n")
            try await last.expectUsable()
        }
    }

    /// Cuts off an sshd in its own network namespace. Does nothing if this user may not create namespaces.
    private func goneMachineIsNoticed() async throws {
        let (near, far, network, cable) = ("10.213.7.1", "10.213.7.2", "evenkeel-\(getpid())", "ek\(getpid())")
        func succeeds(_ script: String) async throws -> Bool {
            try await ChildProcess("/bin/sh", ["-ec", "exec 2>/dev/null\n\(script)"]).end() == 0
        }
        let wiring = """
            ip netns add \(network)
            ip link add \(cable) type veth peer name far netns \(network)
            ip addr add \(near)/30 dev \(cable)
            ip link set \(cable) up
            ip -n \(network) addr add \(far)/30 dev far
            ip -n \(network) link set far up
            """
        let outcome = await Result {
            guard try await succeeds(wiring) else { return }
            try await TestSSHServer.run { server in
                let log = try server.write("", to: "far")
                let sshd = "/usr/sbin/sshd -D -f \(server.path("sshd_config")) -E \(log) -o ListenAddress=\(far)"
                let process = try ChildProcess("/bin/sh", ["-c", "exec ip netns exec \(network) \(sshd)"])
                defer {
                    for id in ((try? ChildProcess.children(of: process.id)) ?? []) + [process.id] { kill(id, SIGKILL) }
                }
                try await wait { try server.text("far").contains("listening on \(far)") }
                let endpoint = SSHEndpoint(host: far, port: server.port, user: server.endpoint.user)
                let connection = try await server.connect(to: endpoint, timeouts: SSHTimeouts(keepalive: .seconds(1)))
                let running = await connection.startLongCommand(timeout: .seconds(30))
                // The server still receives packets, but its replies are dropped.
                try await runProgram("ip", "-n", network, "route", "add", "blackhole", near)
                await expectFailure("\(endpoint): connection lost") { try await running.value }
                #expect(!connection.isOpen)
            }
        }
        _ = try await succeeds("ip link del \(cable) || true; ip netns del \(network)")
        try outcome.get()
    }
}
