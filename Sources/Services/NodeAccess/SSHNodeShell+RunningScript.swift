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
    ) async throws -> RunningScript? {
        let (command, preamble) = RemoteScriptRenderer.shellCommand(options.sudoMode(for: step, user: node.ssh.user))
        let text = RemoteScriptRenderer.findRunningScript(under: NodeScriptLock(node: node.node), terminate: terminate)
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
        let words = result.standardOutput.text.split(whereSeparator: \.isWhitespace)
        return RunningScript(process: words.last.flatMap { Int($0) })
    }
}
