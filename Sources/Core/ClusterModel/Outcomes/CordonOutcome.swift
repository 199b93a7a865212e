package enum CordonOutcome: Hashable, Sendable, Codable {
    case cordoned
    /// The node was already cordoned, by the same run or user as in this request.
    case alreadyOurs
    /// A user, another tool or another run has already cordoned the node. `owner` names the run, if known.
    case cordonedByOther(owner: String?)
    /// The node no longer exists.
    case gone

    private enum CodingKeys: String, CodingKey {
        case cordoned, alreadyOurs
        case cordonedByOther = "foreign"
        case gone
    }
}

package enum UncordonOutcome: Hashable, Sendable, Codable {
    case uncordoned
    /// No uncordon was needed: the node was already schedulable, or no longer exists.
    case nothingToDo
    /// The node stays cordoned, because a different run, user or tool has cordoned it. `owner` names that run or user,
    /// if Evenkeel has recorded one.
    case cordonedByOther(owner: String?)

    private enum CodingKeys: String, CodingKey {
        case uncordoned, nothingToDo
        case cordonedByOther = "foreign"
    }
}
