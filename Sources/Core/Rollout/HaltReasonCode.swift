import ClusterModel

/// The reason why a run has halted, as a code that commands and reports can evaluate. The journal stores the raw values
/// of the cases.
package enum HaltReasonCode: String, Hashable, Sendable, Codable {
    /// Nothing failed: the run was asked to stop after a certain wave, and has finished that wave.
    case lastWave
    /// Nothing failed: an automatically started run waits for the next maintenance window. Its process has exited in
    /// the meantime.
    case awaitsWindow
    /// The next wave did not become safe to drain before the timeout. None of its nodes was changed.
    case notProven
    /// The cluster's API stopped answering.
    case clusterUnreachable
    /// Nothing failed: the run has halted only because it was asked to stop.
    case interrupted
    case other

    /// True if the halt was asked for or scheduled.
    package var isPlanned: Bool { self == .lastWave || self == .awaitsWindow || self == .interrupted }
}
