import Foundation
import Simulation
import TestSupport

extension TestSSHServer {
    /// Runs `body` beside an sshd that stands for the machines with these addresses. Each has the identity that a practice
    /// cluster knows of its node. Sessions begin in the folder `login` of the scratch folder: the user's real login folder
    /// is shared with every test that runs at the same time.
    ///
    /// - Parameters:
    ///   - scratch: where its keys and files lie.
    ///   - machine: shell lines that run before it, in a mount namespace that only the server sees.
    ///   - rules: the last lines of its settings.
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
        let isolated = machine.map { ["/usr/bin/unshare", "--mount", "/bin/sh", "-ec", "\($0)\nexec \"$@\"", "sh"] }
        try await run(
            in: URL(filePath: scratch.folder),
            addresses: addresses,
            hostKeys: ["host_key"],
            logins: "client_key.pub",
            settings: ["Subsystem sftp internal-sftp", "ForceCommand cd \(login) && exec \(session)"],
            rules: rules,
            launcher: isolated ?? []
        ) { server in
            try scratch.write(server.knownHostsText, to: "known_hosts")
            try await body(server)
        }
    }
}
