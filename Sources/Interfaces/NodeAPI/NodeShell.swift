package import ClusterModel
package import Config
package import Rollout

/// Runs playbook steps and scripts on the machine of a node.
package protocol NodeShell: Sendable {
    /// Connects and logs in, so that a wrong key or an unknown host is detected before the first cordon.
    func checkConnection(_ node: NodeSSHTarget) async throws

    /// Reads the boot ID and the machine ID of the node.
    func identity(of node: NodeSSHTarget) async throws -> MachineIdentity

    /// Performs one playbook step, with its retries and its timeout. A failed step is reported in the result.
    ///
    /// - Parameter rebootedFrom: the old boot ID, if an interrupted attempt has already started the reboot.
    /// - Throws: a connection error, an error from the ``PlaybookStepPermissionCallbacks``, or ``SupersededByNewerRunError``.
    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        stepGuard: PlaybookStepPermissionCallbacks
    ) async throws -> PlaybookStepResult

    /// Runs a playbook's `needed` script to find out whether the node needs maintenance.
    ///
    /// - Returns: `done` if the node needs maintenance, and `alreadyDone` if it needs none. `failed` if the script
    ///   gives no clear answer.
    func checkNeeded(
        script: String,
        on node: NodeSSHTarget,
        variables: [String: String]
    ) async throws -> PlaybookStepResult

    /// Returns the playbook script now running on the node, or nil. Scripts of other Evenkeel processes count too.
    ///
    /// - Parameters:
    ///   - step: the check runs as the same user as this step.
    ///   - terminate: true to also end the script and its child processes.
    func runningScript(
        like step: PlaybookStep,
        on node: NodeSSHTarget,
        terminate: Bool
    ) async throws -> RunningScriptProcess?

    /// Closes the SSH connection to a node. Called when the run has no more work on the node for now.
    func disconnect(_ node: NodeSSHTarget) async
}

extension PlaybookStepResult {
    /// Asks the `needed` scripts of a node one after another, until one does not say no.
    ///
    /// - Returns: `done` also if there is no script.
    package static func needed(
        by scripts: [String],
        ask: (_ script: String) async throws -> PlaybookStepResult
    ) async rethrows -> PlaybookStepResult {
        var answer = PlaybookStepResult(name: "needed", outcome: .done)
        for script in scripts {
            answer = try await ask(script)
            if answer.outcome != .alreadyDone { break }
        }
        return answer
    }
}

/// A playbook script that is executing on a node.
package struct RunningScriptProcess: Hashable, Sendable {
    /// The process ID. Nil if the machine does not report it.
    package var process: Int?

    package init(process: Int?) { self.process = process }

    /// A description for messages, for example `process 4242`.
    package var text: LocalizableMessage { process.map { "process \($0)" } ?? "PID unknown" }
}

extension NodeShell {
    package func disconnect(_ node: NodeSSHTarget) async {}

    package func runningScript(
        like step: PlaybookStep,
        on node: NodeSSHTarget,
        terminate: Bool
    ) async throws -> RunningScriptProcess? {
        nil
    }

    package func identity(of node: NodeSSHTarget) async throws -> MachineIdentity { MachineIdentity() }
}

package protocol NodeConnectionError: Error {
    /// True if the network or sshd is away. A refused key or another host key does not heal by waiting.
    var meansNodeIsAway: Bool { get }
}

/// A node, and the SSH settings for connecting to the node.
package struct NodeSSHTarget: Hashable, Sendable {
    package var node: String
    package var ssh: NodeSSHAddress

    /// A placeholder for a script on the user's own computer that belongs to no node.
    package static let operatorComputer = NodeSSHTarget(node: "", ssh: NodeSSHAddress(host: "", port: 0, user: ""))

    package init(node: String, ssh: NodeSSHAddress) {
        self.node = node
        self.ssh = ssh
    }
}
