/// The settings that a run was started with, such as its maintenance windows. They are stored so that `resume` needs no
/// repeated options.
package struct RunStartSettings: Hashable, Sendable, Codable {
    /// The maintenance windows, in the format of the settings file. Empty if work is always allowed.
    package var windows: [String]
    /// True if the maintenance windows came from the settings file. An edit of that file then changes the windows of
    /// this run.
    package var followsSettings: Bool
    /// The freezes of the settings file, for a takeover. Nil if there are none.
    package var freezes: [MaintenanceFreeze]?
    /// The name of the schedule that started the run: an entry under `maintenance` in the settings. Nil for a run that
    /// a user started.
    package var maintenance: String?
    /// The serial number of the signed instruction that made `evenkeel agent` start this run. Nil if there was none.
    package var order: Int?

    package init(windows: [String] = [], followsSettings: Bool = false, maintenance: String? = nil, order: Int? = nil) {
        (self.windows, self.followsSettings, self.maintenance, self.order) = (
            windows, followsSettings, maintenance, order
        )
    }
}

/// The source of a request to stop a run. The journal stores the raw values.
package enum StopRequester: String, Hashable, Sendable, Codable {
    /// A user asked for the stop, with `evenkeel pause` or with a signed instruction to `evenkeel agent`.
    case person
    /// Ctrl-C, or a signal whose sender is not known.
    case signal
    /// `evenkeel maintain` or Evenkeel's agent stopped the run. Both resume the run by themselves when maintenance is
    /// allowed again.
    case service
}
