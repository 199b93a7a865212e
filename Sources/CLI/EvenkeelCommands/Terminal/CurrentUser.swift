import Foundation

/// Who types the command: cordons by hand carry this name.
enum CurrentUser {
    /// `USER@HOST`.
    static var name: String {
        let user = ProcessInfo.processInfo.environment["USER"] ?? NSUserName()
        return "\(user)@\(ProcessInfo.processInfo.hostName)"
    }

    /// The number of this process.
    static var processID: Int { Int(ProcessInfo.processInfo.processIdentifier) }
}
