package import Config
package import Execution
import SSH

/// Scripts that outlive the process or the connection that has started them.
extension SSHNodeShell {
    /// Looks as ``NodeShell`` says.
    ///
    /// - Throws: ``SSHError`` where the machine cannot be asked.
    package func scriptAtWork(
        like step: PlaybookStep,
        on node: NodeTarget,
        isToEnd: Bool
    ) async throws -> ScriptAtWork? {
        let (command, preamble) = PlaybookScript.invocation(options.become(step, user: node.ssh.user))
        let text = PlaybookScript.find(under: ScriptLock(node: node.node), isToEnd: isToEnd)
        let result = try await reconnectingOnce(node) { connection in
            try await connection.execute(
                command,
                purpose: "inspect running step",
                standardInput: preamble + text,
                timeout: Self.shortLimit
            )
        }
        if result.exit == .status(PlaybookScript.noScript) { return nil }
        guard result.succeeded else { throw SSHError.commandRefused(node.endpoint) }
        let words = result.standardOutput.text.split(whereSeparator: \.isWhitespace)
        return ScriptAtWork(process: words.last.flatMap { Int($0) })
    }
}
