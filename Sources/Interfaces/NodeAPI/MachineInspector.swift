package import ClusterModel
package import Rollout

/// Compares a machine before and after its steps. The machine itself keeps the earlier state, so a takeover has it too.
package protocol MachineInspector: Sendable {
    /// Records the kernel settings that the node's pods make, so that their loss does not count. Call it before the drain.
    func recordPodSettings(of job: NodePlaybookSteps) async throws

    /// - Returns: false only if the check does not apply, as without systemd.
    /// - Throws: for every other failure.
    func recordMachine(of job: NodePlaybookSteps, node: Node?) async throws -> Bool

    /// - Returns: nil if the record is gone, for example because a step has installed the system again.
    func compareMachine(of job: NodePlaybookSteps, node: Node?) async throws -> MachineComparison?

    /// Like ``compareMachine(of:node:)``, but reads only the kernel, the packages and the other versions.
    func compareVersions(of job: NodePlaybookSteps, node: Node?) async throws -> MachineComparison?

    /// Copies the machine's journal since its record, and the log of a failing pod, to the run's log directory.
    func saveLogs(of job: NodePlaybookSteps, podUID: String?) async throws
    /// Opens a new SSH connection to the machine. An open connection still works after a step has blocked the login.
    func logInAgain(for job: NodePlaybookSteps) async throws

    /// Returns the image with which the container runtime starts each pod. Nil if the runtime does not tell.
    func sandboxImage(of job: NodePlaybookSteps) async throws -> String?

    /// True if an undo script has asked for a reboot, and the machine still runs something of the undone step.
    func needsRebootAfterUndo(_ job: NodePlaybookSteps) async throws -> Bool

    /// Makes the kernel on trial the default, if it runs.
    ///
    /// - Parameter keepsOldDefault: true to end only the countdown.
    func finishKernelTrial(of job: NodePlaybookSteps, keepsOldDefault: Bool) async throws

    /// Makes the running kernel the default, before a new one is installed in service. False if that is not possible.
    func beginInstallAhead(of job: NodePlaybookSteps) async throws -> Bool

    /// Checks the kernel that was installed in service. Returns its first problem.
    func problemOfKernelAhead(of job: NodePlaybookSteps) async throws -> String?
}
