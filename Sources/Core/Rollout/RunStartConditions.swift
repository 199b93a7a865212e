/// The conditions under which a run was started. Each process that takes the run up records them again, so they are in the
/// journal and in the cluster's copy, and no later process needs them as options.
package struct RunStartConditions: Hashable, Sendable, Codable {
    /// The maintenance windows, as the settings write them; empty where work is always allowed.
    package var windows: [String]
    /// The windows came from the settings file, so an edit of that file changes them.
    package var followsSettings: Bool
    /// The name of the entry under `maintenance` that started the run; nil for a run that a person started.
    package var maintenance: String?
    /// The serial number of the standing order that has this entry.
    package var order: Int?

    package init(windows: [String] = [], followsSettings: Bool = false, maintenance: String? = nil, order: Int? = nil) {
        (self.windows, self.followsSettings, self.maintenance, self.order) = (
            windows, followsSettings, maintenance, order
        )
    }
}

/// Who has asked a run to stop. The journal stores the raw values.
package enum StopRequestSource: String, Hashable, Sendable, Codable {
    /// `evenkeel pause`, or a signed order.
    case person
    /// Ctrl-C, or a signal whose sender is not known.
    case signal
    /// `evenkeel maintain` or the agent, which continues the run itself when it may.
    case service
}
