import ClusterModel
import Config
package import NodeAPI
package import SSH
import Support

/// Uses a node as a gateway: reads its files, and forwards connections through it.
extension SSHNodeShell {
    /// Reads the first readable file of `paths`. Tries as the login user, then as root if sudo is allowed. The node's
    /// connection stays open.
    ///
    /// - Returns: the file's path and its text. The text is not stored anywhere else.
    /// - Throws: ``SSHError``, or ``NodeFileReadError``.
    package func text(ofFirst paths: [String], on node: NodeSSHTarget) async throws -> (path: String, text: String) {
        let script = Self.readScript(paths)
        let found = try await read(script, .no, on: node)
        if case .text(let path, let text) = found { return (path, text) }
        let become = options.sudoMode(
            for: PlaybookStep(name: "read", timeout: Self.shortCommandTimeout),
            user: node.ssh.user
        )
        let user = node.ssh.user
        guard become != .no else {
            throw found.error(node.node, paths, user: user, isRoot: user == options.rootName)
        }
        let asRoot = try await read(script, become, on: node)
        if case .text(let path, let text) = asRoot { return (path, text) }
        // `.failed` here means that the script did not even start. So the problem is sudo, not the file.
        if case .failed(let message) = asRoot {
            throw NodeFileReadError.sudoRefused(node.node, user: user, message: message)
        }
        throw asRoot.error(node.node, paths, user: user, isRoot: true)
    }

    /// Listens on a loopback port, and forwards each connection through the node to `host` and `port`. The node
    /// resolves `host`.
    ///
    /// - Parameter onFailure: called with the error if the node cannot connect.
    package func forward(
        through node: NodeSSHTarget,
        to host: String,
        port: Int,
        onFailure: @escaping @Sendable (any Error) -> Void
    ) async throws -> SSHPortForwarding {
        try await reconnectingOnce(node) { connection in
            try await connection.forward(to: host, port: port, onFailure: onFailure)
        }
    }

    /// True if the node's connection is open and can run a command.
    package func isResponsive(_ node: NodeSSHTarget) async -> Bool {
        guard let connection = existingConnection(node) else { return false }
        let result = await tryOrLog {
            try await connection.execute("true", purpose: "check connection", timeout: Self.livenessTimeout)
        }
        return result?.succeeded == true
    }

    private static let livenessTimeout: Duration = .seconds(10)
    /// The timeout for reading a file on a node. The timeout is long, because the startup files of the user's shell run
    /// first and might be slow.
    private static let readTimeout: Duration = .seconds(60)

    private static let unreadableExitCode = 77
    private static let missingExitCode = 78

    private static func readScript(_ paths: [String]) -> String {
        """
        set -- \(paths.map(ShellQuoting.singleQuoted).joined(separator: " "))
        found=
        for file; do
            if test -f "$file" && test -r "$file"; then
                printf '%s\\n' "$file"
                cat "$file"
                exit
            elif test -e "$file"; then found=${found:-$file}
            fi
        done
        test -n "$found" || exit \(missingExitCode)
        printf '%s\\n' "$found"
        exit \(unreadableExitCode)

        """
    }

    fileprivate enum FileReadResult {
        case text(path: String, String)
        case unreadable(path: String)
        case missing
        case failed(String)

        func error(_ node: String, _ paths: [String], user: String, isRoot: Bool) -> NodeFileReadError {
            switch self {
            case .unreadable(let path), .text(let path, _):
                .unreadable(node, path: path, user: user, isRoot: isRoot)
            case .missing: .missing(node, paths: paths)
            case .failed(let message): .failed(node, message: message)
            }
        }
    }

    private func read(
        _ script: String,
        _ become: RemoteScriptRenderer.SudoMode,
        on node: NodeSSHTarget
    ) async throws -> FileReadResult {
        let answer = try await query(script, as: become, purpose: "read file", on: node, timeout: Self.readTimeout)
        let path = String(answer.output.prefix { !$0.isNewline })
        switch answer.exitCode {
        case 0: return .text(path: path, String(answer.output.dropFirst(path.count + 1)))
        case Self.unreadableExitCode: return .unreadable(path: path)
        case Self.missingExitCode: return .missing
        default: return .failed(answer.loginMessage ?? "")
        }
    }
}

/// A file on a node could not be read.
package enum NodeFileReadError: Error, Hashable, Sendable {
    case missing(String, paths: [String])
    case unreadable(String, path: String, user: String, isRoot: Bool)
    case sudoRefused(String, user: String, message: String)
    case failed(String, message: String)
}

extension NodeFileReadError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .missing(let node, let paths):
            "\(node) has no \(paths.joined(separator: " or ")); check that it is a control-plane node"
        case .unreadable(let node, let path, _, true):
            "\(node): \(path) exists but cannot be read, even as root; check that it is a regular file"
        case .unreadable(let node, let path, let user, false):
            """
            \(node): \(path) is not readable by user \(user), and sudo is disabled (ssh.become is `none`); enable \
            sudo, or log in as root
            """
        case .sudoRefused(let node, let user, let message):
            "\(node): cannot read root-only files because user \(user) cannot become root"
                + (message.isEmpty ? "" : " (\(message))")
                    + """
                    ; grant \(user) passwordless sudo, or set ssh.sudoPasswordFile to a file that contains the sudo \
                    password
                    """
        case .failed(let node, let message):
            "\(node): cannot read files over SSH" + (message.isEmpty ? "" : " (\(message))")
                + "; check that the SSH user has a working shell"
        }
    }
}
