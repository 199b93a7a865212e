import Foundation

/// The user's home folder, as other tools find it: `$HOME` goes before what the system has on record.
package enum HomeFolder {
    package static var path: String {
        let fromEnvironment = ProcessInfo.processInfo.environment["HOME"] ?? ""
        return fromEnvironment.isEmpty ? NSHomeDirectory() : fromEnvironment
    }
}
