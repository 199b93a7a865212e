package import Foundation

/// Time zones as people name them.
package enum TimeZoneParser {
    /// What to write, for messages.
    package static let formatHint = "write it as `Europe/London`, `Asia/Seoul` or `UTC`"

    /// The zone of a name that means one only; nil for others. Many short names have several meanings: IST is India, Ireland
    /// and Israel.
    package static func zone(_ name: String) -> TimeZone? {
        let isShort = TimeZone.abbreviationDictionary[name.uppercased()] != nil && !["UTC", "GMT"].contains(name)
        return isShort ? nil : TimeZone(identifier: name)
    }
}
