// An sshd that acts as a machine for playbook steps.
import Config
import Foundation
import NIOPosix
import NodeAPI
import Rollout
import SSH
import Support
import Synchronization
import TestClocks
import TestServers
import Testing

@testable import NodeAccess

/// A test node whose scripts have their own folder as `~`, with `~/bin` first on the `PATH`. The boot ID is in
/// `~/boot`.
final class SSHTestNode: Sendable {
    let host: TestSSHServer
    private let state: Mutex<(options: SSHNodeShell.Options, shells: [SSHNodeShell])>

    /// Starts the node and runs `body`.
    ///
    /// - Parameters:
    ///   - lines: lines for the start of the sshd configuration.
    ///   - isOverlaid: true to run the sshd on a temporary overlay of the test system.
    static func run(
        _ lines: [String] = [],
        isOverlaid: Bool = false,
        _ body: (SSHTestNode) async throws -> Void
    ) async throws {
        let temporary = FileManager.default.temporaryDirectory
        let folder = temporary.appending(path: "node-access-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder.appending(path: "bin"), withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        for name in ["host", "user", "stranger"] { try await SSHKeyPairPool.shared.write(to: "\(folder.path)/\(name)") }
        let path = "\(folder.path)/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        let settings = lines + ["SetEnv HOME=\(folder.path) PATH=\(path)"]
        let launcher =
            isOverlaid ? ["/usr/bin/unshare", "-m", "sh", "-c", overlay, "sh", folder.path, temporary.path] : []
        try await TestSSHServer.run(
            in: folder,
            hostKeys: ["host"],
            logins: "user.pub",
            settings: settings,
            launcher: launcher
        ) {
            let node = try SSHTestNode($0)
            do { try await body(node) } catch { Issue.record(error) }
            for shell in node.state.withLock({ $0.shells }) { await shell.close() }
        }
    }

    private init(_ host: TestSSHServer) throws {
        var options = SSHNodeShell.Options(
            credentials: [.privateKeyFile(path: host.path("user"), passphrase: nil)],
            hostKeys: .strict(KnownHosts(text: try host.knownHostsText)),
            retry: SSHRetryPolicy(maxAttempts: 1),
            rebootCommand: "echo told >>~/trace; echo new >~/boot",
            bootIDFile: host.path("boot")
        )
        options.uploadFolder = host.folder.path
        // The user of the tests counts as root, so that no test needs the sudo of this computer.
        options.rootName = NSUserName()
        self.host = host
        state = Mutex((options, []))
        try write("old\n", to: "boot")
    }

    /// Mounts an overlay in a private mount namespace. All writes go to memory, except those to the temporary folder.
    private static let overlay = """
        set -e
        mkdir -p "$1/system"
        mount -t tmpfs tmpfs "$1/system"
        cd "$1/system"
        mkdir up work root
        mount -t overlay overlay -o "lowerdir=/,upperdir=$PWD/up,workdir=$PWD/work" "$PWD/root"
        for folder in proc dev sys; do mount --rbind "/$folder" "root/$folder"; done
        mount --rbind "$2" "root$2"
        shift 2
        exec chroot "$PWD/root" "$@"
        """

    /// The options for shells that are created from now on.
    var options: SSHNodeShell.Options {
        get { state.withLock { $0.options } }
        set { state.withLock { $0.options = newValue } }
    }

    var target: NodeSSHTarget { target("node-1") }
    var logins: Int { get throws { try text("log").components(separatedBy: "Accepted publickey").count - 1 } }

    func target(_ name: String) -> NodeSSHTarget {
        NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: "127.0.0.1", port: host.port, user: NSUserName()))
    }

    func path(_ name: String) -> String { host.path(name) }
    func text(_ name: String) throws -> String { try host.text(name) }
    func exists(_ name: String) -> Bool { FileManager.default.fileExists(atPath: path(name)) }
    func write(_ text: String, to name: String) throws { try Data(text.utf8).write(to: URL(filePath: path(name))) }

    /// Installs a shell script in `~/bin`, which is first on the `PATH`.
    func install(_ script: String, as name: String) throws {
        try write("#!/bin/sh\n\(script)\n", to: "bin/\(name)")
        chmod(path("bin/\(name)"), 0o755)
    }

    /// Returns a new shell, which is closed together with the node.
    func shell(time: any WallClock = AutoAdvancingClock()) -> SSHNodeShell {
        let shell = SSHNodeShell(options, time: time, on: MultiThreadedEventLoopGroup.singleton)
        state.withLock { $0.shells.append(shell) }
        return shell
    }

    /// Runs one step in a new shell.
    func perform(
        _ step: PlaybookStep,
        _ variables: [String: String] = [:],
        time: any WallClock = AutoAdvancingClock(),
        rebootTimeout: Duration = .seconds(600),
        rebootedFrom: String? = nil,
        stepGuard: PlaybookStepPermissionCallbacks = PlaybookStepPermissionCallbacks()
    ) async throws -> PlaybookStepResult {
        try await shell(time: time)
            .perform(
                step,
                on: target,
                variables: variables,
                rebootTimeout: rebootTimeout,
                rebootedFrom: rebootedFrom,
                stepGuard: stepGuard
            )
    }

    /// Treats the login user as non-root, and installs a fake sudo that supports -S, -n and -p. The fake logs its
    /// arguments in `~/calls`.
    ///
    /// - Parameter wanted: the password that sudo asks for; nil for none.
    func useSudo(wanting wanted: String?, given: String?) throws {
        (options.rootName, options.sudoPassword) = ("nobody-is-root", given)
        try write(wanted ?? "", to: "password")
        let sudo = #"""
            printf '%s\n' "$*" >>~/calls
            ask=no
            while :; do
                case "$1" in -n) shift ;; -S) ask=yes; shift ;; -p) shift 2 ;; *) break ;; esac
            done
            if test -s ~/password; then
                test $ask = yes || { echo "sudo: a password is required" >&2; exit 1; }
                IFS= read -r line
                test "$line" = "$(cat ~/password)" || { echo "sudo: 1 incorrect password attempt" >&2; exit 1; }
            fi
            BECOME=root exec "$@"
            """#
        try install(sudo, as: "sudo")
    }

    /// Waits for sshd to notice that its connections are closed.
    func expectNoSessions(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        try await wait { try host.sessions().isEmpty }
        #expect(try host.sessions().isEmpty, sourceLocation: sourceLocation)
    }
}

extension SSHNodeShell {
    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        _ variables: [String: String] = [:]
    ) async throws -> PlaybookStepResult {
        try await perform(
            step,
            on: node,
            variables: variables,
            rebootTimeout: .seconds(600),
            rebootedFrom: nil,
            stepGuard: .init()
        )
    }
}

/// Polls until the condition is true, for at most about 30 seconds.
func wait(until isSo: () throws -> Bool) async throws {
    for _ in 0..<3_000 {
        if try isSo() { return }
        try await Task.sleep(for: .milliseconds(10))
    }
}

/// A shell script that kills the server's end of its own SSH connection, to simulate a network failure.
let cutConnection = """
    pid=$$
    while :; do
        case "$(cat /proc/$pid/comm)" in sshd*) break ;; esac
        pid=$(awk '/^PPid:/ { print $2 }' /proc/$pid/status)
    done
    kill -9 "$pid"
    """
