/// The machine-readable reason for a halt, used by commands and reports. The journal stores the raw values.
package enum HaltReasonCode: String, Hashable, Sendable, Codable {
    /// Nothing failed: the run was asked to stop after a certain wave, and has finished that wave.
    case lastWave
    /// Nothing failed: a run without a user present is paused until the next maintenance window, and its process has
    /// exited.
    case awaitsWindow
    /// The validation against the live cluster did not find the next wave safe before the timeout. No node of that wave
    /// was changed.
    case notProven
    /// The cluster's API stopped answering.
    case clusterUnreachable
    /// Nothing failed: a request to stop is the only cause.
    case interrupted
    case other

    /// Returns the code of a halt in the journal. Older builds stored no code, or `other` for an interrupted run, so the
    /// text of the reason decides in these cases. The whole sentence must match, because a reason can end with a step's
    /// output, which may contain any words.
    package init(stored: HaltReasonCode?, reason text: String) {
        let wave = text.split(separator: " ").dropFirst().first.flatMap { Int($0) }
        if text == "interrupted" {
            self = .interrupted
        } else if let stored {
            self = stored
        } else {
            self = wave.map { "wave \($0) is done, and the run was to end there" } == text ? .lastWave : .other
        }
    }
}
