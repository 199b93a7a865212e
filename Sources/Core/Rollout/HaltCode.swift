/// What a halt means for commands and reports. The journal stores the raw values.
package enum HaltCode: String, Hashable, Sendable, Codable {
    /// Nothing failed: the run was asked to end after this wave.
    case lastWave
    /// Nothing failed: an unattended run has ended its process until the next maintenance window.
    case awaitsWindow
    /// The next wave could not be proven safe in time. None of its nodes was touched.
    case notProven
    /// The API did not answer any more.
    case clusterUnreachable
    /// Nothing failed: a request to stop is the only cause.
    case interrupted
    case other

    /// For journals of releases that stored no code. The whole sentence must match, because the end of a reason can be the
    /// output of a step.
    package init(legacyReason text: String) {
        let wave = text.split(separator: " ").dropFirst().first.flatMap { Int($0) }
        if text == "interrupted" {
            self = .interrupted
        } else {
            self = wave.map { "wave \($0) is done, and the run was to end there" } == text ? .lastWave : .other
        }
    }
}
