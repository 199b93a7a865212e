// Tests connecting to a server and verifying its host key.
import Foundation
import NIOCore
import TestServers
import TestSupport
import Testing

@testable import SSH

@Suite struct SSHConnectionTests {
    // MARK: Connecting

    @Test func `a name is resolved, a closed port refuses, and an unknown name is unreachable`() async throws {
        for host in ["127.0.0.1", "localhost"] {
            let closed = SSHEndpoint(host: host, port: FreePort.take(), user: "nobody")
            await #expect(throws: SSHError.connectionRefused(closed)) { try await closed.dial() }
        }
        // This name is malformed, so no DNS server is queried.
        let unknown = SSHEndpoint(host: "no..host.invalid", user: "nobody")
        await #expect(throws: SSHError.unreachable(unknown, reason: "the name does not resolve")) {
            try await unknown.dial()
        }
    }

    @Test func `a connection without a banner is closed on timeout or cancellation`() async throws {
        try await ScriptedServer.run(.silent) { server in
            let limit = Duration.milliseconds(100)
            await #expect(throws: SSHError.timedOut(server.endpoint, .banner, after: limit)) {
                try await server.endpoint.dial(SSHTimeouts(handshake: limit))
            }
            try await server.nextConnection()?.closeFuture.get()
            let dialling = Task { try await server.endpoint.dial() }
            let accepted = await server.nextConnection()
            dialling.cancel()
            await #expect(throws: CancellationError.self) { try await dialling.value }
            try await accepted?.closeFuture.get()
        }
    }

    @Test(arguments: ["", "Exceeded MaxStartups\r\n", "SSH-2.0-test\r\n"])
    func `a server that disconnects is retried with backoff, unless it has sent its banner`(
        greeting: String
    )
        async throws
    {
        try await ScriptedServer.run(.sends(greeting)) { server in
            let (clock, isLost) = (RecordingClock(), greeting.hasPrefix("SSH-"))
            let retry = SSHRetryPolicy(maxAttempts: 4, firstPause: .seconds(4), maxPause: .seconds(12), clock: clock) {
                0.5
            }
            await expectFailure("\(server.endpoint): ", isLost ? "connection lost" : "before the SSH banner") {
                try await server.endpoint.dial(retry: retry)
            }
            #expect(clock.pauses == (isLost ? [] : [.seconds(3), .seconds(6), .seconds(9)]))
        }
    }

    @Test func `a server without a common cipher fails the handshake`() async throws {
        try await TestSSHServer.run(["Ciphers 3des-cbc"]) { server in
            await expectFailure("\(server.endpoint): SSH handshake failed") { try await server.connect() }
        }
    }

    @Test func `fifty connections at once outlast a server that drops logins in a burst`() async throws {
        // Random early drop begins at the third unfinished login.
        try await TestSSHServer.run(["MaxStartups 3:50:10"]) { server in
            let retryPolicy = SSHRetryPolicy(
                maxAttempts: 100,
                firstPause: .milliseconds(50),
                maxPause: .milliseconds(400)
            )
            let texts = try await atOnce(50) { try await server.connect(retry: retryPolicy).output(of: "echo \($0)") }
            #expect(texts == (0..<50).map { "\($0)\n" })
        }
    }

    @Test func `a ProxyCommand carries a connection and ends with it, and its error output is reported`() async throws {
        try await TestSSHServer.run { server in
            func connect(by script: String) async throws -> SSHConnection {
                var endpoint = server.endpoint
                endpoint.proxyCommand = "bash -c '\(script)'"
                return try await server.connect(to: endpoint)
            }
            let carry = "exec 3<>/dev/tcp/127.0.0.1/\(server.port); cat <&3 & cat >&3"
            let connection = try await connect(by: "echo $$ >\(server.path("process")); \(carry)")
            let command = "head -c 3000000 /dev/zero; cat"
            let result = try await connection.execute(
                command,
                standardInput: ByteBuffer(string: "abc"),
                outputLimit: 4_000_000
            )
            #expect(result.standardOutput.bytes.count == 3_000_003)
            await connection.close()
            let process = try #require(pid_t(server.text("process").dropLast()))
            try await wait { kill(process, 0) != 0 }
            #expect(kill(process, 0) != 0)
            await expectFailure("exited: no way") { try await connect(by: "echo no way >&2; exit 1") }
            await expectFailure("(ProxyCommand exited); check the ssh config") { try await connect(by: "true") }
            await expectFailure("/no/such") { try await connect(by: "/no/such/file") }
        }
    }

    // MARK: Host keys

    /// Runs with libssh2, and with the `ssh` program if libssh2 lacks the cipher.
    @Test(arguments: ["", "Ciphers chacha20-poly1305@openssh.com"])
    func `a new host key is recorded once, also in a new folder, and a changed key is rejected`(
        setting: String
    ) async throws {
        try await TestSSHServer.run([setting]) { server in
            let path = server.path("new/known")
            let file = try KnownHostsFile(path)
            for _ in 0..<2 { try await server.connect(trusting: .acceptNew(file)).expectUsable() }
            try await server.connect(trusting: .acceptNew(KnownHostsFile(path)))
            #expect(try server.text("new/known") == server.knownHostsText)
            try await server.connect(trusting: .strict(KnownHosts(text: server.knownHostsText)))
            try await server.kill()
            try await server.start(newHostKey: true)
            await expectFailure("HOST KEY CHANGED") {
                try await server.connect(trusting: .acceptNew(KnownHostsFile(path)))
            }
        }
    }

    @Test func `a key that is unknown, changed or revoked is refused, naming the keys and the line`() async throws {
        try await TestSSHServer.run { server in
            let (own, name) = (try server.publicKey(), "[127.0.0.1]:\(server.port)")
            let shown = try KnownHostsTests.key(own).fingerprint
            func expect(_ refusal: SSHError, _ policy: HostKeyPolicy) async {
                await #expect(throws: refusal) { try await server.connect(trusting: policy) }
            }
            func unknown(_ listed: [String], _ source: String) -> SSHError {
                .hostKeyUnknown(
                    server.endpoint,
                    type: "ssh-ed25519",
                    fingerprint: shown,
                    listedTypes: listed,
                    source: source
                )
            }
            let path = server.path("hosts")
            func file(_ text: String) throws -> KnownHostsFile { try KnownHostsFile(server.write(text, to: "hosts")) }

            await expect(unknown([], "known_hosts"), .trustsNoHost)
            await expect(unknown(["ecdsa-sha2-nistp256"], path), .acceptNew(try file("\(name) \(KnownHostsTests.e)")))
            let revoked = KnownHostsTests.pin(own, line: 1, in: path)
            await expect(.hostKeyRevoked(server.endpoint, revoked), .acceptNew(try file("@revoked * \(own)")))
            await expect(
                .hostKeyNotRecorded(server.endpoint, fingerprint: shown, reason: "No such file or directory"),
                .acceptNew(try KnownHostsFile("/no/such/folder/known_hosts"))
            )

            let pins = [KnownHostsTests.pin(KnownHostsTests.a, line: 2, in: path)]
            let changed = SSHError.hostKeyMismatch(
                server.endpoint,
                type: "ssh-ed25519",
                fingerprint: shown,
                expected: pins
            )
            let listed = "# comment\n\(name) \(KnownHostsTests.a)\n"
            await expect(changed, .strict(KnownHosts(text: listed, source: path)))
            await expect(changed, .acceptNew(try file(listed)))

            // Simulates another connection that has just added the server to a file without a final newline.
            let shared = try file("# comment")
            try shared.verify(KnownHostsTests.key(KnownHostsTests.a), of: server.endpoint)
            await expectFailure("HOST KEY CHANGED") { try await server.connect(trusting: .acceptNew(shared)) }
            #expect(try server.text("hosts") == listed)
        }
    }

    @Test func `a server with several keys is trusted by the one that is listed`() async throws {
        try await TestSSHServer.run(hostKeys: ["ed25519", "ecdsa", "rsa"]) { server in
            for type in ["ecdsa", "ed25519"] { try await server.connect(trusting: server.trust(type)) }
        }
    }
}
