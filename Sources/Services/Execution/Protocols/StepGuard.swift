import ClusterModel
package import Config
package import Support

/// What a run says of itself to a machine, and how it is asked before anything is done there in its name.
package struct StepGuard: Sendable {
    /// For the node's own record; nil where nobody could take the work over.
    package var ticket: ScriptFencingToken?
    /// Asked before each script that changes something, each upload and each reboot.
    ///
    /// Returns once that may begin; throws where it must not. Then nothing more is done.
    package var admit: @Sendable () async throws -> Void
    /// Called with the present boot id before the machine is told to reboot.
    package var willReboot: @Sendable (_ bootID: String) async throws -> Void
    /// Whether a failed step is to be tried again, where its playbook says so.
    package var mayRetry: @Sendable () async -> Bool
    /// Told what the step is doing, as it begins.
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

/// What a step does on its machine at this moment.
package enum StepActivity: Sendable {
    /// A script has begun, which may take so long. `output` answers the end of what it has written until now.
    case script(limit: Duration, output: @Sendable () -> String)
    /// Another script that Evenkeel has started is still at work on the machine.
    case busyMachine
    /// The machine reboots, and may be away for so long.
    case reboot(limit: Duration)
    /// A script has written a line that begins with `evenkeel-notice: `.
    case notice(step: String, text: String)
    /// An attempt has failed, and the next one follows. Attempts count from 1.
    case retry(step: String, failedAttempt: Int, of: Int, reason: String)
}

extension StepGuard {
    /// So long the answers are good.
    private static let freshness: Duration = .seconds(5)

    /// Returns once work may begin at this very moment: a process that stood still meanwhile asks again.
    package func waitForPermission(clock time: any WallClock) async throws {
        var requestedAt = time.now
        try await admit()
        while time.now.since(requestedAt) > Self.freshness {
            requestedAt = time.now
            try await admit()
        }
    }
}

/// A machine has seen a run with a larger token, and did nothing for this one.
package struct StepSupersededError: Error, Hashable, CustomStringConvertible {
    package init() {}

    package var description: String { "another run has been at work on this machine since" }
}

/// Which machine it is, by its own word.
package struct MachineIdentity: Hashable, Sendable {
    /// Another one after each boot, see random(4); empty where the machine does not tell.
    package var bootID: String
    /// The same for as long as the system is installed, see machine-id(5); empty where the machine does not tell.
    package var machineID: String

    package init(bootID: String = "", machineID: String = "") {
        (self.bootID, self.machineID) = (bootID, machineID)
    }
}
