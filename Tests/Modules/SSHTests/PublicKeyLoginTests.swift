// Tests logins with each kind of key and certificate, from a file and from an agent.
import Foundation
import NIOCore
import NIOPosix
import TestServers
import TestSupport
import Testing

@testable import SSH

@Suite struct PublicKeyLoginTests {
    private static let unknownKey = SSHCredential.privateKeyFile(path: testData("ed25519_plain"), passphrase: nil)
    private static let noAgent = SSHCredential.agent(socket: "/no/such/socket")

    @Test(arguments: ["ed25519", "ecdsa", "rsa"])
    func `a key and its certificate log in, each from a file or from an agent`(type: String) async throws {
        try await TestSSHServer.run(userKey: type) { server in
            let (authority, certificate) = (server.path("authority"), server.userKey + "-cert.pub")
            try await server.expectLogin(server.credential)
            try await server.withAgent { agent in
                try await server.addToAgent(server.userKey)
                try await server.expectLogin(agent)

                // From here on, the server trusts no single key, only the authority that signed the user's key.
                try await SSHKeyPairPool.shared.write(to: authority)
                try await runProgram("ssh-keygen", "-qs", authority, "-I", "me", "-n", NSUserName(), server.userKey)
                try server.write("cert-authority \(server.publicKey("authority"))\n", to: "user.pub")
                await #expect(throws: SSHError.self) { try await server.connect(with: [server.credential, agent]) }
                try await server.expectLogin(.certificateFile(path: certificate), server.credential)
                try await server.expectLogin(.certificateFile(path: certificate), agent)
                // `ssh-add` also loads the certificate next to the key.
                try await server.addToAgent(server.userKey)
                try await server.expectLogin(agent)
            }
        }
    }

    /// Pairs of a key format and a passphrase. An empty format means OpenSSH's own.
    private static let formats =
        TestThoroughness.cases(2, among: [("PEM", "open sesame"), ("PEM", ""), ("", ""), ("PKCS8", "")]) + [
            ("", "open sesame")
        ]

    @Test(arguments: formats)
    func `an RSA file logs in on a server that takes no SHA-1`(format: String, passphrase: String) async throws {
        try await TestSSHServer.run(["PubkeyAcceptedAlgorithms rsa-sha2-512,rsa-sha2-256"], userKey: "rsa") { server in
            let form = format.isEmpty ? "-a1" : "-m\(format)"
            try await runProgram("ssh-keygen", "-qp", form, "-P", "", "-N", passphrase, "-f", server.userKey)
            try await server.expectLogin(
                .privateKeyFile(path: server.userKey, passphrase: passphrase.isEmpty ? nil : passphrase)
            )
        }
    }

    @Test(
        .disabled(if: LibSSH2.signsRSAWithSHA2, "they need an older libssh2"),
        arguments: [
            ("OpenSSH_7.1p1", "ssh-rsa"), ("OpenSSH_7.2", "rsa-sha2-512"), ("OpenSSH_10.0p2 Debian-7", "rsa-sha2-512"),
            ("Go", "rsa-sha2-512"),
        ]
    )
    func `a server is offered the RSA signature algorithm that its version supports`(
        software: String,
        algorithm: String
    ) throws {
        let key = try #require(
            SSHPublicKey(blob: SSHWireReader.encodeString(Array("ssh-rsa".utf8)) + [UInt8](repeating: 1, count: 99))
        )
        let draft = try #require(LibSSH2AlgorithmNameWorkaround(offering: key, serverBanner: "SSH-2.0-\(software)"))
        var reader = SSHWireReader(Array(draft.keyForLibSSH2))
        let name = reader.string().map { String(decoding: $0, as: UTF8.self) }
        #expect(name == algorithm)
    }

    @Test func `refused or missing credentials are skipped, and are listed if the login fails`() async throws {
        try await TestSSHServer.run { server in
            try await server.withAgent { agent in
                for first in [Self.unknownKey, Self.noAgent, agent] {
                    try await server.expectLogin(first, server.credential)
                }
                try await server.addNewKeyToAgent("other")
                let refusals: [([SSHCredential], [String])] = [
                    ([], []), ([Self.unknownKey], ["publickey (\(testData("ed25519_plain")))"]),
                    (
                        [agent, Self.noAgent],
                        ["publickey (agent: other)", "agent (/no/such/socket: No such file or directory)"]
                    ),
                ]
                for (credentials, tried) in refusals {
                    await #expect(throws: server.refusal(tried: tried)) { try await server.connect(with: credentials) }
                }
            }
        }
    }

    @Test func `an encrypted key needs its passphrase, which is asked for once, unless an agent holds it`() async throws
    {
        try await TestSSHServer.run(passphrase: "open sesame") { server in
            let (path, group) = (server.userKey, MultiThreadedEventLoopGroup.singleton)
            await #expect(throws: SSHError.wrongPassphrase(path: path)) {
                try await server.connect(with: [.privateKeyFile(path: path, passphrase: "battery")])
            }
            await #expect(throws: SSHError.keyNeedsPassphrase(path: path)) { try await server.connect() }
            await #expect(throws: SSHError.keyNeedsPassphrase(path: path)) {
                try await SSHPrivateKey.load(path) { _ in nil }
            }
            try await server.expectLogin(.privateKey(SSHPrivateKey.load(path) { $0 == path ? "open sesame" : nil }))
            try await server.expectLogin(.privateKeyFile(path: path, passphrase: "open sesame"))
            _ = try await SSHPrivateKey.load(testData("ed25519_plain")) {
                throw TestSSHServer.SSHServerError(reason: "asked for \($0)")
            }
            try await server.withAgent { agent in
                for socket in [server.path("agent"), "/no/such/socket"] {
                    #expect(await SSHAgentKeyLister.keys(socket, on: group).isEmpty)
                }
                try await server.addToAgent(path)
                let key = try KnownHostsTests.key(server.publicKey("user"))
                #expect(try SSHPrivateKey.publicInfo(path).publicKey == key)
                #expect(await SSHAgentKeyLister.keys(server.path("agent"), on: group) == [key])
                try await server.expectLogin(server.credential, agent)
            }
        }
    }

    @Test func `the requested keys of an agent are tried first, also in thirty concurrent logins`() async throws {
        // The server ends the login after two attempts.
        try await TestSSHServer.run(["MaxAuthTries 2"]) { server in
            try await server.withAgent { agent in
                for number in 0..<5 { try await server.addNewKeyToAgent("other\(number)") }
                try await server.addToAgent(server.userKey)
                await #expect(throws: SSHError.self) { try await server.connect(with: [agent]) }
                try await server.expectLogin(agent, server.credential)
                let key = try KnownHostsTests.key(server.publicKey("user"))
                try await atOnce(30) { _ in
                    try await server.expectLogin(.agent(socket: server.path("agent"), only: [key]))
                }
            }
        }
    }

    enum AgentMisbehaviour: CaseIterable {
        case silent, garbage, closes, endless, refusesToSign, neverSigns

        func answer(_ request: ByteBuffer, on channel: any Channel, key: [UInt8]) {
            func send(_ bytes: [UInt8]) {
                channel.writeAndFlush(ByteBuffer(bytes: SSHWireReader.encodeString(bytes)), promise: nil)
            }
            let asksForKeys = request.getInteger(at: request.readerIndex + 4, as: UInt8.self) == 11
            switch (self, asksForKeys) {
            case (.silent, _), (.neverSigns, false): break
            case (.closes, _): channel.close(promise: nil)
            case (.garbage, _): send([12, 0xFF, 0xFF, 0xFF, 0xFF, 1, 2, 3])
            case (.endless, _): channel.writeAndFlush(ByteBuffer(integer: UInt32.max), promise: nil)
            case (.refusesToSign, false): send([5])
            case (_, true):
                send(
                    [12, 0, 0, 0, 1] + SSHWireReader.encodeString(key) + SSHWireReader.encodeString(Array("key".utf8))
                )
            }
        }
    }

    @Test func `a misbehaving agent fails the login within its timeout`() async throws {
        try await TestSSHServer.run { server in
            let (key, limit) = (try KnownHostsTests.key(server.publicKey("user")).blob, Duration.seconds(3))
            try await atOnce(AgentMisbehaviour.allCases.count) { number in
                let (kind, socket) = (AgentMisbehaviour.allCases[number], server.path("agent\(number)"))
                try await ScriptedServer.run(.init(onBytes: { kind.answer($1, on: $0, key: key) }), socket: socket) {
                    _ in
                    let error = await #expect(throws: SSHError.self) {
                        try await server.connect(with: [.agent(socket: socket)], timeouts: .init(authenticate: limit))
                    }
                    if kind == .neverSigns, error == .timedOut(server.endpoint, .authentication, after: limit) {
                        return
                    }
                    #expect(error?.description.contains("login refused") == true, "\(kind)")
                }
            }
        }
    }
}

extension TestSSHServer {
    fileprivate func expectLogin(
        _ credentials: SSHCredential...,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        do { try await connect(with: credentials).expectUsable() } catch {
            Issue.record(error, sourceLocation: sourceLocation)
        }
    }

    /// Runs `body` with a real ssh-agent, whose socket is `agent` in the server's folder.
    fileprivate func withAgent(_ body: (SSHCredential) async throws -> Void) async throws {
        let process = try ChildProcess("/usr/bin/ssh-agent", ["-D", "-a", path("agent")])
        defer { process.terminate() }
        try await runProgram("chmod", "700", write("#!/bin/sh\necho open sesame\n", to: "askpass"))
        try await wait { FileManager.default.fileExists(atPath: path("agent")) }
        try await body(.agent(socket: path("agent")))
    }

    fileprivate func addToAgent(_ key: String) async throws {
        let (socket, helper) = ("SSH_AUTH_SOCK=\(path("agent"))", "SSH_ASKPASS=\(path("askpass"))")
        try await runProgram(socket, helper, "SSH_ASKPASS_REQUIRE=force", "ssh-add", "-q", key)
    }

    fileprivate func addNewKeyToAgent(_ comment: String) async throws {
        try await runProgram("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", path(comment))
        try await addToAgent(path(comment))
    }
}
