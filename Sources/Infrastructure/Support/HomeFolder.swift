import Foundation

/// The user's home folder, as other tools find it: `$HOME` goes before what the system has on record.
package enum HomeFolder {
    package static var path: String {
        let stated = ProcessInfo.processInfo.environment["HOME"] ?? ""
        return stated.isEmpty ? NSHomeDirectory() : stated
    }
}
