package import ClusterModel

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

    /// Reads the halt reason from the journal's code and text.
    ///
    /// Older releases stored no code, or stored `other` for an interrupted run. For those, the reason is read from the
    /// text. Only an exact match counts, because the text can contain any playbook output.
    package init(stored: HaltReasonCode?, reason text: LocalizableMessage) {
        let wave = text.description.split(separator: " ").dropFirst().first.flatMap { Int($0) }
        if text == "interrupted" {
            self = .interrupted
        } else if let stored {
            self = stored
        } else {
            self = wave.map { "wave \($0) is done, and the run was to end there" } == text ? .lastWave : .other
        }
    }
}
