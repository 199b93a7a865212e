import ClusterModel
package import Config
package import Support

/// The safety checks for a playbook step on a node. Before the step changes the node, the step calls a callback of this
/// struct to get the run's permission. The struct also has the run's fencing token, so that the node can reject scripts
/// of an older run.
package struct StepGuard: Sendable {
    /// The fencing token of the run: a number that grows with each new holder of Evenkeel's Lease. The node stores the
    /// largest token that it has seen, and rejects scripts with a smaller token. Nil if no takeover by another run is
    /// possible.
    package var ticket: ScriptFencingToken?
    /// Asks the run for permission to change the node. Called before each upload, each reboot, and each script that
    /// changes the node.
    ///
    /// Returns when the action may start. Throws if the action must not start; the playbook step then ends.
    package var admit: @Sendable () async throws -> Void
    /// Called with the current boot ID before the machine is rebooted.
    package var willReboot: @Sendable (_ bootID: String) async throws -> Void
    /// Returns whether a failed step may be retried, if its playbook asks for retries.
    package var mayRetry: @Sendable () async -> Bool
    /// Called when the playbook step starts a new activity, such as a script, a reboot or a retry.
    package var onActivity: @Sendable (StepActivity) -> Void

    package init(
        ticket: ScriptFencingToken? = nil,
        admit: @escaping @Sendable () async throws -> Void = {},
        willReboot: @escaping @Sendable (_ bootID: String) async throws -> Void = { _ in },
        mayRetry: @escaping @Sendable () async -> Bool = { true },
        onActivity: @escaping @Sendable (StepActivity) -> Void = { _ in }
    ) {
        (self.ticket, self.admit, self.willReboot) = (ticket, admit, willReboot)
        (self.mayRetry, self.onActivity) = (mayRetry, onActivity)
    }
}

/// What a playbook step is currently doing on its node.
package enum StepActivity: Sendable {
    /// A script has started, with `limit` as its timeout. The closure `output` returns the last part of the script's
    /// output so far.
    case script(limit: Duration, output: @Sendable () -> String)
    /// The step is waiting, because another script that Evenkeel has started is still running on the node.
    case busyMachine
    /// The machine is rebooting, with `limit` as the timeout.
    case reboot(limit: Duration)
    /// A script has printed a message for the user: a line that begins with `evenkeel-notice: `.
    case notice(step: String, text: String)
    /// An attempt has failed, and the next one follows. Attempts count from 1.
    case retry(step: String, failedAttempt: Int, of: Int, reason: String)
}

extension StepGuard {
    /// How long a permission from the `admit` callback stays valid. If the step's action has not started within this
    /// time, `admit` must be called again.
    private static let freshness: Duration = .seconds(5)

    /// Waits until the run allows the playbook step's next action, by calling the callback `admit`. The permission may
    /// already be too old when it arrives, for example because this process was suspended. In that case, `admit` is
    /// called again.
    package func waitForPermission(clock time: any WallClock) async throws {
        var requestedAt = time.now
        try await admit()
        while time.now.since(requestedAt) > Self.freshness {
            requestedAt = time.now
            try await admit()
        }
    }
}

/// A node refused a playbook step, because a newer run has already worked on the node. Each run sends a number (its
/// fencing token) with its scripts, and a newer run has a larger number.
package struct StepSupersededError: Error, Hashable, CustomStringConvertible {
    package init() {}

    package var description: String { "another run has been at work on this machine since" }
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
