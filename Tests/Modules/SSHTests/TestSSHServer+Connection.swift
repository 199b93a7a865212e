// Helpers for connecting to a real sshd in these tests.
import Foundation
import NIOPosix
import SSH
import Synchronization
import TestServers
import Testing

extension TestSSHServer {
    /// The open connections, keyed by the port of their server.
    private static let connections = Mutex<[Int: [SSHConnection]]>([:])

    /// Starts a server and runs `body`. Then closes all connections and stops the server.
    ///
    /// - Parameter settings: Lines of sshd_config. They come before the default lines, so they win.
    static func run(
        _ settings: [String] = [],
        hostKeys: [String] = ["ed25519"],
        userKey: String = "ed25519",
        passphrase: String = "",
        _ body: (TestSSHServer) async throws -> Void
    ) async throws {
        try await inFolder { folder in
            for type in hostKeys { try await SSHKeyPairPool.shared.write(to: "\(folder)/host_\(type)", type: type) }
            try await SSHKeyPairPool.shared.write(to: "\(folder)/user", type: userKey, passphrase: passphrase)
            let (folderURL, keys) = (URL(filePath: folder), hostKeys.map { "host_\($0)" })
            try await run(in: folderURL, hostKeys: keys, logins: "user.pub", settings: settings) { server in
                let outcome = await Result { try await body(server) }
                let open = connections.withLock { $0.removeValue(forKey: server.port) } ?? []
                for connection in open.reversed() { await connection.close() }
                try outcome.get()
            }
        }
    }

    static func connected(
        _ settings: [String] = [],
        _ body: (TestSSHServer, SSHConnection) async throws -> Void
    ) async throws {
        try await run(settings) { try await body($0, $0.connect()) }
    }

    var endpoint: SSHEndpoint { endpoint(port: port) }
    var userKey: String { path("user") }
    var credential: SSHCredential { .privateKeyFile(path: userKey, passphrase: nil) }

    func endpoint(port: Int) -> SSHEndpoint { SSHEndpoint(host: "127.0.0.1", port: port, user: NSUserName()) }

    /// A policy that trusts the server's key of this type, under any host name.
    func trust(_ type: String = "ed25519") throws -> HostKeyPolicy {
        .strict(KnownHosts(text: "* \(try publicKey("host_\(type)"))"))
    }

    /// Connects to the server. Omitted arguments have values with which the login succeeds.
    @discardableResult
    func connect(
        to other: SSHEndpoint? = nil,
        with credentials: [SSHCredential]? = nil,
        trusting hostKeys: HostKeyPolicy? = nil,
        timeouts: SSHTimeouts = SSHTimeouts(),
        retry: SSHRetryPolicy = SSHRetryPolicy(),
        through jump: SSHConnection? = nil,
        program: OpenSSHProgram? = .installed
    ) async throws -> SSHConnection {
        let connection = try await SSHConnection.connect(
            to: other ?? endpoint,
            credentials: credentials ?? [credential],
            hostKeys: hostKeys ?? trust(),
            timeouts: timeouts,
            retry: retry,
            through: jump,
            program: program,
            on: MultiThreadedEventLoopGroup.singleton
        )
        Self.connections.withLock { $0[port, default: []].append(connection) }
        return connection
    }

    func refusal(tried: [String]) -> SSHError {
        .authenticationRefused(endpoint, tried: tried, offered: ["publickey"], rsaSignatureTooOld: false)
    }

    /// - Returns: The path of the file.
    @discardableResult
    func write(_ text: String, to name: String) throws -> String {
        try Data(text.utf8).write(to: folder.appending(path: name))
        return path(name)
    }

    /// Writes a local file and opens it for an upload.
    func file(_ content: Data, _ name: String = "local") async throws -> LocalFileToUpload {
        try content.write(to: folder.appending(path: name))
        return try await LocalFileToUpload.open(path(name))
    }

    func content(_ name: String) -> Data? { FileManager.default.contents(atPath: path(name)) }

    func files(in name: String) throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: path(name)) }

    /// Runs `body` with a tmpfs mounted on the folder `disk`. Requires root.
    func withDisk(_ options: String, _ body: () async throws -> Void) async throws {
        try await runProgram("mount", "--mkdir", "-t", "tmpfs", "-o", options, "tmpfs", path("disk"))
        let outcome = await Result { try await body() }
        try await runProgram("umount", "-l", path("disk"))
        try outcome.get()
    }
}

extension SSHConnection {
    func output(of command: String) async throws -> String { try await execute(command).standardOutput.text }

    func expectUsable(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        #expect(try await output(of: "echo on") == "on\n", sourceLocation: sourceLocation)
    }

    /// Starts a command that runs for a minute, and returns once it is running.
    func startLongCommand(timeout: Duration? = nil) async -> Task<SSHCommandResult, any Error> {
        let (started, starts) = AsyncStream.makeStream(of: Void.self)
        let running = Task {
            defer { starts.finish() }
            return try await execute("echo up; exec sleep 60", timeout: timeout) { _ in starts.yield() }
        }
        for await _ in started { break }
        return running
    }
}

extension SSHEndpoint {
    /// Connects without credentials and without any trusted host key.
    func dial(_ timeouts: SSHTimeouts = .init(), retry: SSHRetryPolicy = .init(maxAttempts: 1)) async throws {
        try await SSHConnection.connect(
            to: self,
            credentials: [],
            hostKeys: .trustsNoHost,
            timeouts: timeouts,
            retry: retry,
            on: MultiThreadedEventLoopGroup.singleton
        ).close()
    }
}

extension HostKeyPolicy {
    static var trustsNoHost: HostKeyPolicy { .strict(KnownHosts(text: "")) }
}
