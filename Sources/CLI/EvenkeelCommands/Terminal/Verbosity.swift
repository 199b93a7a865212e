/// How much progress information a command prints.
enum Verbosity: Hashable, Sendable {
    /// Results, warnings and failures only.
    case quiet
    case normal
    /// Also prints details that help to find the cause of a problem.
    case verbose
}
