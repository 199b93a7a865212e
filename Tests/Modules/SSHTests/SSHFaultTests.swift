// Tests network and server faults. Each must end in time, with one clear message.
import Foundation
import NIOCore
import Synchronization
import TestServers
import TestSupport
import Testing

@testable import SSH

/// A scenario that provokes one fault from start to end.
struct FaultScenario: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The error must contain one of these texts.
    let messages: [String]
    let happen: @Sendable () async throws -> Void

    init(_ name: String, _ messages: String..., happen: @escaping @Sendable () async throws -> Void) {
        (testDescription, self.messages, self.happen) = (name, messages, happen)
    }

    private static let (lost, cancelled) = ("connection lost", "CancellationError")
    private static let (noBanner, noHandshake) = ("before the SSH banner", "SSH handshake failed")
    private static let lateBanner = "banner exchange timed out"
    private static let soon = Duration.milliseconds(300)

    /// The disk faults run only as root, because they mount a file system.
    static let all = beforeLogin + afterLogin + (getuid() == 0 ? ofDisks : [])

    private static let beforeLogin: [FaultScenario] = [
        FaultScenario("refused", "connection refused") {
            try await SSHEndpoint(host: "127.0.0.1", port: FreePort.take(), user: "x").dial()
        },
        FaultScenario("unanswered", "the TCP connection timed out") { try await unanswered() },
        FaultScenario("silent", lateBanner) { try await dial(.silent, limit: soon) },
        FaultScenario("dropped at once", noBanner) { try await dial(.dropsAtOnce) },
        FaultScenario("huge banner", noHandshake) {
            try await dial(.sends(String(repeating: "welcome\r\n", count: 1_000_000)))
        },
        FaultScenario("endless banner", noHandshake, lateBanner) { try await dial(.repeats("welcome\r\n")) },
        FaultScenario("endless line", noHandshake, lateBanner) { try await dial(.repeats("SSH-2.0-welcome ")) },
        FaultScenario("reset in the greeting", noBanner) { try await inHandshake(.reset, after: 1) },
        // Both banners and the server's algorithm list are below 1,500 bytes. The client's algorithm list, sent after
        // its banner, crosses that limit.
        FaultScenario("reset in the key exchange", lost, noHandshake) { try await inHandshake(.reset, after: 1_500) },
        FaultScenario("stalled in the key exchange", "key exchange timed out") {
            try await inHandshake(.stall, after: 1_500)
        },
        FaultScenario("reset in the login", lost) { try await inLogin(.reset, limit: .seconds(20)) },
        FaultScenario("stalled in the login", "login timed out") { try await inLogin(.stall, limit: .seconds(1)) },
        FaultScenario("unknown host key", "unknown host key") {
            try await TestSSHServer.run { try await $0.endpoint.dial() }
        },
        FaultScenario("changed host key", "HOST KEY CHANGED") { try await restarted(newHostKey: true) },
        FaultScenario("dropped logins", noBanner) { try await droppedLogins() },
        FaultScenario("cancelled connect", cancelled) {
            try await ScriptedServer.run(.silent) { server in
                let dialling = Task { try await server.endpoint.dial() }
                _ = await server.nextConnection()
                dialling.cancel()
                try await dialling.value
            }
        },
    ]

    private static let afterLogin: [FaultScenario] = [
        FaultScenario("reset in a command", lost) { try await inCommand { proxy, _ in proxy.inject(.reset) } },
        FaultScenario("stalled in a command", "the command timed out") {
            try await inCommand(soon) { proxy, _ in proxy.inject(.stall) }
        },
        FaultScenario("cancelled command", cancelled) { try await inCommand { _, running in running.cancel() } },
        FaultScenario("reset in an upload", lost) { try await inUpload(.reset, .init()) },
        FaultScenario("stalled in an upload", "transfer stalled") {
            try await inUpload(.stall, .init(stallTimeout: .seconds(1)))
        },
        FaultScenario("cancelled upload", cancelled) {
            try await inUpload(.stall, .pausing { throw CancellationError() })
        },
        FaultScenario("endless output", "the command timed out") {
            try await TestSSHServer.connected {
                _ = try await $1.execute("yes; yes >&2", timeout: soon, outputLimit: 1_000)
            }
        },
        FaultScenario("killed server", lost) { try await restarted(newHostKey: false) },
        FaultScenario("killed jump host", lost) {
            try await TestSSHServer.connected { jumpServer, jump in
                try await TestSSHServer.run { server in
                    let running = try await server.connect(through: jump).startLongCommand()
                    try await jumpServer.kill()
                    _ = try await running.value
                }
            }
        },
    ]

    private static let ofDisks: [FaultScenario] = [
        FaultScenario("full disk", "disk/file: not enough disk space") { try await upload(to: "disk/file", "size=1m") },
        FaultScenario("read-only disk", "file system is read-only") { try await upload(to: "disk/file", "ro,size=1m") },
        FaultScenario("folder on a read-only disk", "file system is read-only") {
            try await upload(to: "disk/a/file", "ro")
        },
    ]

    private static func dial(_ script: ScriptedServer.Script, limit: Duration = .seconds(2)) async throws {
        try await ScriptedServer.run(script) { try await $0.endpoint.dial(SSHTimeouts(handshake: limit)) }
    }

    private static func proxied(_ body: (TestSSHServer, StallingProxy, SSHEndpoint) async throws -> Void) async throws {
        try await TestSSHServer.run { server in
            try await StallingProxy.run(to: server.port) { try await body(server, $0, server.endpoint(port: $1)) }
        }
    }

    private static func inHandshake(_ fault: StallingProxy.ConnectionFault, after bytes: Int) async throws {
        try await proxied { _, proxy, endpoint in
            proxy.inject(fault, after: bytes)
            try await endpoint.dial(SSHTimeouts(handshake: .seconds(2)))
        }
    }

    /// Injects a fault during the login. A first connection without keys measures how many bytes pass before a key is
    /// offered.
    private static func inLogin(_ fault: StallingProxy.ConnectionFault, limit: Duration) async throws {
        try await proxied { server, proxy, endpoint in
            _ = try? await server.connect(to: endpoint, with: [])
            proxy.inject(fault, after: proxy.passed)
            try await server.connect(to: endpoint, timeouts: SSHTimeouts(authenticate: limit))
        }
    }

    private static func inCommand(
        _ limit: Duration? = nil,
        _ act: (StallingProxy, Task<SSHCommandResult, any Error>) -> Void
    ) async throws {
        try await proxied { server, proxy, endpoint in
            let running = try await server.connect(to: endpoint).startLongCommand(timeout: limit)
            act(proxy, running)
            _ = try await running.value
        }
    }

    private static func inUpload(_ fault: StallingProxy.ConnectionFault, _ options: SSHUploadOptions) async throws {
        try await proxied { server, proxy, endpoint in
            let connection = try await server.connect(to: endpoint)
            proxy.inject(fault, after: 1_000_000)
            _ = try await connection.upload(
                server.file(.sample(6_000_000)),
                to: server.path("remote"),
                options: options
            )
        }
    }

    private static func upload(to name: String, _ mountOptions: String) async throws {
        try await TestSSHServer.connected { server, connection in
            let file = try await server.file(.sample(3_000_000))
            try await server.withDisk(mountOptions) { _ = try await connection.upload(file, to: server.path(name)) }
        }
    }

    /// Restarts the server. Throws the error of the next connection, or else the error of the running command.
    private static func restarted(newHostKey: Bool) async throws {
        try await TestSSHServer.connected { server, connection in
            let (known, running) = (try server.trust(), await connection.startLongCommand())
            try await server.kill()
            try await server.start(newHostKey: newHostKey)
            try await server.connect(trusting: known).expectUsable()
            _ = try await running.value
        }
    }

    /// Connects to a server whose accept queue is full, so the TCP connection gets no answer.
    private static func unanswered() async throws {
        let port = FreePort.take()
        let listener = openSocket(port, bind)
        listen(listener, 0)
        let waiting = openSocket(port, connect)
        defer { for descriptor in [listener, waiting] { close(descriptor) } }
        try await SSHEndpoint(host: "127.0.0.1", port: port, user: "x").dial(SSHTimeouts(connect: soon))
    }

    /// An idle client holds the only `MaxStartups` slot, so the server drops every other connection before its banner.
    private static func droppedLogins() async throws {
        try await TestSSHServer.run(["MaxStartups 1:100:1"]) { server in
            let idler = openSocket(server.port, connect)
            defer { close(idler) }
            var greeting: UInt8 = 0
            recv(idler, &greeting, 1, 0)
            try await server.connect(retry: SSHRetryPolicy(maxAttempts: 3, clock: RecordingClock()))
        }
    }

    private static func openSocket(_ port: Int, _ use: (CInt, UnsafePointer<sockaddr>?, socklen_t) -> CInt) -> CInt {
        let descriptor = socket(AF_INET, CInt(SOCK_STREAM.rawValue), 0)
        let address = try? SocketAddress(ipAddress: "127.0.0.1", port: port)
        #expect(address?.withSockAddr { use(descriptor, $0, socklen_t($1)) } == 0)
        return descriptor
    }
}

@Suite(.serialized) struct SSHFaultTests {
    @Test(arguments: FaultScenario.all)
    func `a fault ends in time with its own one-line message`(fault: FaultScenario) async throws {
        let start = ContinuousClock.now
        let error = try await #require(throws: (any Error).self) { try await fault.happen() }
        let message = "\(error)"
        #expect(fault.messages.contains { message.contains($0) }, "\(message)")
        // The timeouts in these scenarios are two seconds at most. The default timeouts are ten seconds or more.
        #expect(ContinuousClock.now - start < .seconds(10))
        if error is CancellationError { return }
        #expect(error is SSHError && message.contains(";") && !message.contains("\n") && message.utf8.count < 400)
    }

    @Test(.thorough) func `after every fault, no session and no descriptor is left`() async {
        // Runs in a separate process, because other tests open their own connections.
        await #expect(processExitsWith: .success) {
            // The first connection sets up permanent resources, which are not leaks.
            try await TestSSHServer.connected { _ = try await $1.execute("true") }
            for fault in FaultScenario.all {
                let before = try SSHFaultTests.open()
                try? await fault.happen()
                try await wait { try SSHFaultTests.open().isSubset(of: before) }
                let left = try SSHFaultTests.open().subtracting(before)
                let sessions = LibSSH2Session.liveCount.load(ordering: .relaxed)
                precondition(
                    left.isEmpty && sessions == 0,
                    "\(fault.testDescription) leaves \(left), \(sessions) sessions"
                )
            }
        }
    }

    /// The libssh2 sessions, sockets, files and pipes that are open in this process.
    static func open() throws -> Set<String> {
        let descriptors = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")
        let targets = descriptors.compactMap { name -> String? in
            // Skips the descriptor that listed the folder, which is closed by now. Also skips timers, which the
            // concurrency runtime keeps open.
            guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(name)"),
                !target.hasPrefix("/proc/"), target != "anon_inode:[timerfd]"
            else { return nil }
            return "\(name): \(target)"
        }
        return Set(targets + (0..<LibSSH2Session.liveCount.load(ordering: .relaxed)).map { "session \($0)" })
    }
}
