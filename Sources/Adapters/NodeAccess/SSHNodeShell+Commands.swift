import Config
import NIOCore
package import NodeAPI
package import SSH

/// Runs single commands, outside of playbooks.
extension SSHNodeShell {
    /// Runs a user's command in the login shell, and then closes the connection. Throws if the connection breaks.
    ///
    /// - Parameter outputLimit: the bytes to keep of each output stream.
    package func run(
        _ command: String,
        standardInput: [UInt8] = [],
        on node: NodeSSHTarget,
        timeout: Duration,
        outputLimit: Int = 1_048_576
    ) async throws -> SSHCommandResult {
        do {
            let result = try await connection(to: node).execute(
                command,
                purpose: "run command",
                standardInput: ByteBuffer(bytes: standardInput),
                timeout: timeout,
                outputLimit: outputLimit
            )
            await closeConnection(node)
            return result
        } catch {
            await closeConnection(node)
            throw error
        }
    }
}

extension SSHNodeShell {
    /// Tries to become root in the same way as a playbook step.
    ///
    /// - Returns: the reason for a failure, in one line. Nil on success.
    package func checkRootAccess(_ node: NodeSSHTarget) async throws -> String? {
        let step = PlaybookStep(name: "become root", run: "true", timeout: Self.shortCommandTimeout)
        guard options.sudoMode(for: step, user: node.ssh.user) != .no else { return nil }
        var work = PlaybookStepExecution(step: step, node: node, variables: [:], rebootTimeout: .zero)
        work.takesLock = false
        let tail = ScriptOutputTail(secrets: options.allSecrets)
        let end = try await executeRepeatable("true", work, tail)
        guard let failure = end.failure(limit: step.timeout) else { return nil }
        let detail = tail.text.split(separator: "\n").last.map { " (\($0))" } ?? ""
        // sudo has one exit code for all refusals, so only its text tells this one.
        if tail.text.contains("must have a tty") {
            return
                """
                user \(node.ssh.user) cannot become root\(detail); add `Defaults:\(node.ssh.user) !requiretty` to \
                sudoers
                """
        }
        let fix =
            options.sudoPassword == nil
            ? "grant \(node.ssh.user) passwordless sudo, or provide a password"
            : "check the sudo password and the sudoers rules for \(node.ssh.user)"
        return "user \(node.ssh.user) cannot become root: \(failure)\(detail); \(fix)"
    }
}
