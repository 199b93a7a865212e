import Foundation

/// The user who runs the command. When a user cordons a node with Evenkeel, outside a run, this name is recorded as the
/// owner of the cordon.
enum CurrentUser {
    /// The name in the form `USER@HOST`.
    static var name: String {
        let user = ProcessInfo.processInfo.environment["USER"] ?? NSUserName()
        return "\(user)@\(ProcessInfo.processInfo.hostName)"
    }

    static var processID: Int { Int(ProcessInfo.processInfo.processIdentifier) }
}
