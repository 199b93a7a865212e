/// How much is told of what goes on.
enum Verbosity: Hashable, Sendable {
    /// Results, warnings and failures only.
    case quiet
    case normal
    /// Also what is of interest where something goes wrong.
    case verbose
}
