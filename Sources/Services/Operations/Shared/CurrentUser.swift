import Foundation

/// The user who runs the command. A manual cordon stores this name in the `evenkeel.io/cordoned-by` annotation.
package enum CurrentUser {
    /// The name in the form `USER@HOST`.
    package static var name: String {
        let user = ProcessInfo.processInfo.environment["USER"] ?? NSUserName()
        return "\(user)@\(ProcessInfo.processInfo.hostName)"
    }

    package static var processID: Int { Int(ProcessInfo.processInfo.processIdentifier) }
}
