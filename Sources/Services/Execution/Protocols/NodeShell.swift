package import Config
package import Rollout

/// What a run needs of a machine.
package protocol NodeShell: Sendable {
    /// Connects and logs in, so that a wrong key or an unknown host is known before the first cordon.
    func checkConnection(_ node: NodeSSHTarget) async throws

    /// Asks which machine answers there.
    func identity(of node: NodeSSHTarget) async throws -> MachineIdentity

    /// Does one playbook step: check, run, reboot, verify, with its retries and time limit.
    ///
    /// A step that fails is a report, not an error. Errors are connections that cannot be had, what `pass` throws, and
    /// ``StepOvertaken``.
    /// - Parameters:
    ///   - rebootedFrom: the boot id from before a reboot that an earlier, interrupted attempt had begun.
    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        pass: StepGuard
    ) async throws -> StepReport

    /// Asks a playbook's `needed` whether anything is to be done on the node.
    ///
    /// - Returns: `done` where there is, `alreadyDone` where there is not; `failed` where the script says neither.
    func checkNeeded(script: String, on node: NodeSSHTarget, variables: [String: String]) async throws -> StepReport

    /// Looks whether a script that Evenkeel has started runs on the machine, whichever process has started it.
    ///
    /// - Parameters:
    ///   - step: whose script it may be: the machine is asked as the same user.
    ///   - isToEnd: the script and all that it has started are told to end.
    /// - Returns: nil where none runs.
    func runningScript(like step: PlaybookStep, on node: NodeSSHTarget, terminate: Bool) async throws -> RunningScript?

    /// Closes the connection to a machine on which nothing more is to be done for now.
    func disconnect(_ node: NodeSSHTarget) async
}

/// A script that runs on a machine.
package struct RunningScript: Hashable, Sendable {
    /// Nil where the machine does not tell.
    package var process: Int?

    package init(process: Int?) { self.process = process }

    /// `process 4242`.
    package var text: String { process.map { "process \($0)" } ?? "its process is unknown" }
}

extension NodeShell {
    package func disconnect(_ node: NodeSSHTarget) async {}

    package func runningScript(
        like step: PlaybookStep,
        on node: NodeSSHTarget,
        terminate: Bool
    ) async throws -> RunningScript? {
        nil
    }

    package func identity(of node: NodeSSHTarget) async throws -> MachineIdentity { MachineIdentity() }
}

/// A machine and how to reach it.
package struct NodeSSHTarget: Hashable, Sendable {
    package var node: String
    package var ssh: NodeSSHAddress

    package init(node: String, ssh: NodeSSHAddress) {
        self.node = node
        self.ssh = ssh
    }
}
