import Foundation
import Simulation
import TestServers

extension TestSSHServer {
    /// Runs its command as the same user, so that no test needs the sudo of this computer.
    private static let sudoWithoutRoot = """
        #!/bin/sh
        while :; do
            case $1 in -n | -S) shift ;; -p) shift 2 ;; *) exec "$@" ;; esac
        done
        """

    /// Runs `body` with an sshd that simulates the machines with these addresses. Each machine has the identity of its
    /// node in the fake cluster.
    ///
    /// Sessions start in the subfolder `login`, because parallel tests share the user's real home folder. The
    /// subfolder `tools` is first on their `PATH`.
    ///
    /// - Parameters:
    ///   - scratch: the folder for the server's keys and files.
    ///   - machine: shell lines that run before the server starts, in its private mount namespace.
    ///   - rules: lines to append to the sshd configuration.
    static func with(
        _ scratch: ScratchFolder,
        addresses: [String],
        machine: String? = nil,
        rules: String = "",
        _ body: (TestSSHServer) async throws -> Void
    ) async throws {
        for key in ["host_key", "client_key", "stranger_key"] {
            try await SSHKeyPairPool.shared.write(to: scratch.path(key))
        }
        let session = try FakeMachineIdentity.forcedCommand(for: addresses, in: scratch.folder)
        let login = try scratch.makeFolder("login").folder
        if geteuid() != 0 { try scratch.write(sudoWithoutRoot, to: "tools/sudo", mode: 0o755) }
        let forcedCommand = "cd \(login) && PATH=\(scratch.path("tools")):$PATH exec \(session)"
        let isolated = machine.map { ["/usr/bin/unshare", "--mount", "/bin/sh", "-ec", "\($0)\nexec \"$@\"", "sh"] }
        try await run(
            in: URL(filePath: scratch.folder),
            addresses: addresses,
            hostKeys: ["host_key"],
            logins: "client_key.pub",
            settings: ["Subsystem sftp internal-sftp", "ForceCommand \(forcedCommand)"],
            rules: rules,
            launcher: isolated ?? []
        ) { server in
            try scratch.write(server.knownHostsText, to: "known_hosts")
            try await body(server)
        }
    }
}
