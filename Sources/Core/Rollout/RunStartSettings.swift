/// The conditions under which a run was started, such as its maintenance windows. Each process that resumes the run
/// records them again, in the journal and in the cluster. So the user need not repeat them as command-line options on a
/// resume.
package struct RunStartSettings: Hashable, Sendable, Codable {
    /// The maintenance windows, in the format of the settings file. Empty if work is always allowed.
    package var windows: [String]
    /// True if the maintenance windows came from the settings file. An edit of that file then changes the windows of
    /// this run.
    package var followsSettings: Bool
    /// The name of the schedule that started the run: an entry under `maintenance` in the settings. Nil for a run that
    /// a user started.
    package var maintenance: String?
    /// `evenkeel agent` can receive recurring maintenance as an order: a signed instruction with a serial number. If
    /// such an order started this run, this is its serial number. Otherwise nil.
    package var order: Int?

    package init(windows: [String] = [], followsSettings: Bool = false, maintenance: String? = nil, order: Int? = nil) {
        (self.windows, self.followsSettings, self.maintenance, self.order) = (
            windows, followsSettings, maintenance, order
        )
    }
}

/// The source of a request to stop a run. The journal stores the raw values.
package enum StopRequester: String, Hashable, Sendable, Codable {
    /// A user asked for the stop, with `evenkeel pause` or with a signed order (a signed instruction to Evenkeel's
    /// agent).
    case person
    /// Ctrl-C, or a signal whose sender is not known.
    case signal
    /// `evenkeel maintain` or Evenkeel's agent stopped the run. Both resume the run by themselves when maintenance is
    /// allowed again.
    case service
}
