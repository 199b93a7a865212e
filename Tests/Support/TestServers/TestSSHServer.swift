package import Foundation
import Synchronization
import TestSupport

/// A real sshd on the loopback interface for one test. The user who runs the tests may log in.
package final class TestSSHServer: Sendable {
    package struct SSHServerError: Error {
        package let reason: String

        package init(reason: String) { self.reason = reason }
    }

    /// Contains the server's keys, `sshd_config` and `log`, and is the HOME of its sessions.
    package let folder: URL
    package let port: Int
    private let addresses: [String]
    private let hostKey: String
    private let command: [String]
    private let process: Mutex<ChildProcess>

    /// The ID of the listening process.
    package var id: pid_t { process.withLock(\.id) }

    /// Starts a server, runs `body`, and stops the server.
    ///
    /// - Parameters:
    ///   - folder: The folder that already contains the keys.
    ///   - hostKeys: The file names of the host keys.
    ///   - logins: The file with the public keys that may log in.
    ///   - settings: Lines of sshd_config that override the defaults.
    ///   - rules: The last lines of sshd_config, such as `Match` blocks.
    ///   - launcher: A wrapper command that receives the sshd command as its last arguments and executes it.
    package static func run<Value>(
        in folder: URL,
        addresses: [String] = ["127.0.0.1"],
        hostKeys: [String],
        logins: String,
        settings: [String] = [],
        rules: String = "",
        launcher: [String] = [],
        _ body: (TestSSHServer) async throws -> Value
    ) async throws -> Value {
        if getuid() == 0 {
            try FileManager.default.createDirectory(atPath: "/run/sshd", withIntermediateDirectories: true)
        }
        let port = FreePort.take()
        let listenLines = ["Port \(port)"] + addresses.map { "ListenAddress \($0)" }
        let keys = hostKeys.map { "HostKey \(folder.path)/\($0)" } + ["AuthorizedKeysFile \(folder.path)/\(logins)"]
        // For `MaxStartups`, the last line wins, not the first.
        let startups = settings.contains { $0.hasPrefix("MaxStartups") } ? [] : ["MaxStartups 200"]
        let lines = settings + listenLines + keys + startups + [usual, "SetEnv HOME=\(folder.path)", rules, ""]
        try Data(lines.joined(separator: "\n").utf8).write(to: folder.appending(path: "sshd_config"))
        let server = try TestSSHServer(folder, port, addresses, hostKeys[0], launcher)
        defer { server.process.withLock { $0.terminate() } }
        try await server.waitUntilListening()
        return try await body(server)
    }

    private static let usual = """
        PidFile none
        StrictModes no
        UseDNS no
        UsePAM \(needsPAM ? "yes" : "no")
        PasswordAuthentication no
        KbdInteractiveAuthentication no
        PermitRootLogin yes
        PrintMotd no
        PrintLastLog no
        LogLevel VERBOSE
        """

    /// Without PAM, sshd rejects accounts with a locked password.
    private static var needsPAM: Bool {
        let shadow = (try? String(contentsOfFile: "/etc/shadow", encoding: .utf8)) ?? ""
        return shadow.split(separator: "\n").contains { $0.hasPrefix("\(NSUserName()):!") }
    }

    private init(_ folder: URL, _ port: Int, _ addresses: [String], _ hostKey: String, _ launcher: [String]) throws {
        (self.folder, self.port, self.addresses, self.hostKey) = (folder, port, addresses, hostKey)
        command = launcher + ["/usr/sbin/sshd", "-D", "-f", "\(folder.path)/sshd_config", "-E", "\(folder.path)/log"]
        process = Mutex(try ChildProcess(command[0], Array(command.dropFirst())))
    }

    private func waitUntilListening() async throws {
        guard try await process.withLock(\.self).listens(on: port, addresses: addresses.count) else {
            throw SSHServerError(reason: "sshd does not listen: \((try? text("log")) ?? "")")
        }
    }

    package func path(_ name: String) -> String { folder.appending(path: name).path }

    package func text(_ name: String) throws -> String { try String(contentsOfFile: path(name), encoding: .utf8) }

    /// A public key from the server's folder, without its comment. The default is the first host key.
    package func publicKey(_ name: String? = nil) throws -> String {
        try text("\(name ?? hostKey).pub").split(separator: " ").prefix(2).joined(separator: " ")
    }

    /// The known_hosts lines for this server.
    package var knownHostsText: String {
        get throws {
            let key = try publicKey()
            return addresses.map { "[\($0)]:\(port) \(key)\n" }.joined()
        }
    }

    /// The IDs of the processes that serve the server's connections.
    package func sessions() throws -> [pid_t] { try ChildProcess.children(of: id) }

    /// Kills the server and its sessions at once, as a power failure would.
    package func kill() async throws {
        let listener = process.withLock(\.self)
        // For a user other than root, each session has a second sshd process, which holds the connection.
        let holders = getuid() == 0 ? [] : try sessions().flatMap(ChildProcess.children)
        for id in try holders + sessions() + [listener.id] { _ = Foundation.kill(id, SIGKILL) }
        await listener.end()
    }

    /// Starts the server again after ``kill()``, optionally with a new host key.
    package func start(newHostKey: Bool = false) async throws {
        if newHostKey {
            for name in [hostKey, hostKey + ".pub"] { try FileManager.default.removeItem(atPath: path(name)) }
            try await SSHKeyPairPool.shared.write(to: path(hostKey))
        }
        let fresh = try ChildProcess(command[0], Array(command.dropFirst()))
        process.withLock { $0 = fresh }
        try await waitUntilListening()
    }
}
