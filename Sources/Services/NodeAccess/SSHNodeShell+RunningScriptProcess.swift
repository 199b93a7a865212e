package import Config
package import Execution
import SSH

/// Finds leftover playbook scripts on a node. A script can keep running after its Evenkeel process or SSH connection
/// has ended.
extension SSHNodeShell {
    /// Finds an Evenkeel script that is still executing on the node. See ``NodeShell`` for the parameters.
    ///
    /// - Throws: ``SSHError`` if the node cannot be reached.
    package func runningScript(
        like step: PlaybookStep,
        on node: NodeSSHTarget,
        terminate: Bool
    ) async throws -> RunningScriptProcess? {
        if step.location == .operator { return try await runningOperatorScript(for: node.node, terminate: terminate) }
        let (command, preamble) = RemoteScriptRenderer.shellCommand(options.sudoMode(for: step, user: node.ssh.user))
        let text = RemoteScriptRenderer.findRunningScript(
            under: OneScriptPerNodeLock(node: node.node),
            terminate: terminate
        )
        let result = try await reconnectingOnce(node) { connection in
            try await connection.execute(
                command,
                purpose: "inspect running step",
                standardInput: preamble + text,
                timeout: Self.shortCommandTimeout
            )
        }
        if result.exit == .status(RemoteScriptRenderer.noScriptExitCode) { return nil }
        guard result.succeeded else { throw SSHError.commandRefused(node.endpoint) }
        return RunningScriptProcess(output: result.standardOutput.text)
    }
}

extension RunningScriptProcess {
    /// Reads the output of `RemoteScriptRenderer.findRunningScript`, whose last word is the process ID.
    init(output: String) { self.init(process: output.split(whereSeparator: \.isWhitespace).last.flatMap { Int($0) }) }
}
