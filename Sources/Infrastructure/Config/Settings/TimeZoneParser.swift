package import Foundation

/// Parses time zone names.
package enum TimeZoneParser {
    package static let formatHint = "write it as `Europe/London`, `Asia/Seoul` or `UTC`"

    /// Returns the time zone with this name. Nil if the name is unknown or is an abbreviation. Abbreviations can be
    /// ambiguous: IST is used in India, Ireland and Israel.
    package static func zone(_ name: String) -> TimeZone? {
        let isShort = TimeZone.abbreviationDictionary[name.uppercased()] != nil && !["UTC", "GMT"].contains(name)
        return isShort ? nil : TimeZone(identifier: name)
    }
}
