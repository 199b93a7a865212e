import Foundation

/// The user's home folder. As in other tools, `$HOME` takes precedence over the system's user database.
package enum HomeFolder {
    package static var path: String {
        let fromEnvironment = ProcessInfo.processInfo.environment["HOME"] ?? ""
        return fromEnvironment.isEmpty ? NSHomeDirectory() : fromEnvironment
    }
}
