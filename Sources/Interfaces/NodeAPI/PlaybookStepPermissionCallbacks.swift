package import ClusterModel
package import Config

/// The callbacks through which a playbook step asks the run for permission to change a node.
package struct PlaybookStepPermissionCallbacks: Sendable {
    /// A number that grows with each new Lease holder, so that the node can reject an earlier holder's scripts. Nil if
    /// no takeover is possible.
    package var fencingToken: ScriptFencingToken?
    /// Called before each upload, reboot or script that changes the node. Returns when the action may start, and throws
    /// to end the step.
    package var requestPermission: @Sendable () async throws -> Void
    /// Returns false if the last permission is outdated, because this process was suspended right after it.
    package var isPermissionCurrent: @Sendable () -> Bool = { true }
    /// Called with the current boot ID before the machine is rebooted.
    package var willReboot: @Sendable (_ bootID: String) async throws -> Void
    /// Returns the boot ID that the cluster shows for the node. Nil if the caller does not watch the cluster.
    package var bootIDInCluster: (@Sendable () async -> String?)?
    /// Nil for a plain reboot, without the last checks and without the trial of a new kernel.
    package var bootCheck: BootCheck?

    package struct BootCheck: Sendable {
        /// Returns whether the user has accepted the finding with this code.
        package var isWaived: @Sendable (_ code: String) async -> Bool
        /// Asked before each reboot.
        package var usesKexec: @Sendable () async throws -> Bool = { false }
        /// Called if the machine has refused kexec, or has gone back after it.
        package var giveUpKexec: @Sendable (_ reason: String) async throws -> Void = { _ in }

        package init(isWaived: @escaping @Sendable (_ code: String) async -> Bool) {
            self.isWaived = isWaived
        }
    }
    /// Called before the reset of a machine that has not answered since its reboot from this boot ID. Returns why it
    /// must not be reset. Nil means that the reset is recorded, and must follow.
    package var requestReset: @Sendable (_ rebootedFrom: String) async throws -> LocalizableMessage? = { _ in
        "machines are reset only as part of a run"
    }
    /// Called after a step has failed, before its undo script runs.
    package var willUndo: @Sendable () async throws -> Void = {}
    /// Returns whether a failed step may be retried, if its playbook asks for retries.
    package var mayRetry: @Sendable () async -> Bool
    /// Called when the playbook step starts a new activity, such as a script, a reboot or a retry.
    package var onActivity: @Sendable (PlaybookStepProgress) -> Void

    package init(
        fencingToken: ScriptFencingToken? = nil,
        requestPermission: @escaping @Sendable () async throws -> Void = {},
        willReboot: @escaping @Sendable (_ bootID: String) async throws -> Void = { _ in },
        bootIDInCluster: (@Sendable () async -> String?)? = nil,
        mayRetry: @escaping @Sendable () async -> Bool = { true },
        onActivity: @escaping @Sendable (PlaybookStepProgress) -> Void = { _ in }
    ) {
        (self.fencingToken, self.requestPermission, self.willReboot) = (fencingToken, requestPermission, willReboot)
        (self.bootIDInCluster, self.mayRetry, self.onActivity) = (bootIDInCluster, mayRetry, onActivity)
    }
}

/// What a playbook step is currently doing on its node.
package enum PlaybookStepProgress: Sendable {
    /// A script has started, with `limit` as its timeout. The closure `output` returns the last part of the script's
    /// output so far.
    case script(limit: Duration, output: @Sendable () -> String)
    /// The script has ended, and no other one has started.
    case scriptEnded
    /// The script has printed something, so it is alive.
    case printed
    /// The step waits for another Evenkeel script on the node to end.
    case busyMachine
    /// The machine is rebooting, with `limit` as the timeout.
    case reboot(limit: Duration)
    /// A script has printed a message for the user: a line that begins with `evenkeel-notice: `.
    case notice(step: String, text: String)
    /// An attempt has failed, and the next one follows. Attempts count from 1.
    case retry(step: String, failedAttempt: Int, of: Int, reason: LocalizableMessage)
    /// A script on the user's own computer has printed this line. Secrets are masked.
    case output(line: String)
}

extension PlaybookStepPermissionCallbacks {
    /// Waits until the run allows the step's next action. It does not matter how long the run needs for its answer.
    package func waitForPermission() async throws {
        repeat { try await requestPermission() } while !isPermissionCurrent()
    }
}

/// A node refused a playbook step, because a newer run has already worked on the node.
package struct SupersededByNewerRunError: Error, Hashable, CustomStringConvertible {
    package init() {}

    package var description: String { "a newer run has taken over this machine" }
}

/// The IDs that a machine reports about itself.
package struct MachineIdentity: Hashable, Sendable {
    /// Changes with each boot, see random(4). Empty if the machine does not report it.
    package var bootID: String
    /// Stays the same until the system is reinstalled, see machine-id(5). Empty if the machine does not report it.
    package var machineID: String

    package init(bootID: String = "", machineID: String = "") {
        (self.bootID, self.machineID) = (bootID, machineID)
    }
}
