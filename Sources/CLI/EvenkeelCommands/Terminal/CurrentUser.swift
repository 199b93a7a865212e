import Foundation

/// The user who runs the command. If this user cordons a node with Evenkeel outside a run, the user's name is stored in
/// the node's `evenkeel.io/cordoned-by` annotation.
enum CurrentUser {
    /// The name in the form `USER@HOST`.
    static var name: String {
        let user = ProcessInfo.processInfo.environment["USER"] ?? NSUserName()
        return "\(user)@\(ProcessInfo.processInfo.hostName)"
    }

    static var processID: Int { Int(ProcessInfo.processInfo.processIdentifier) }
}
