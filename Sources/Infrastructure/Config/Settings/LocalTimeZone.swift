import Foundation

/// The time zone that the author of a time may have meant, if the time names none. Evenkeel reads such a time as UTC,
/// so it has one meaning only if this zone is UTC too.
package struct LocalTimeZone: Sendable {
    let name: String
    let isUTC: Bool

    /// For stored runs and signed orders, whose times keep the meaning that they were made with.
    package static let utc = LocalTimeZone(name: "UTC", isUTC: true)
    package static var ofThisComputer: LocalTimeZone { LocalTimeZone(.current) }
}

extension LocalTimeZone {
    init(_ zone: TimeZone) {
        // London is at UTC only in winter, so a whole year is sampled.
        let months = (0...12).map { Date(timeIntervalSinceNow: Double($0) * 30 * 86_400) }
        self.init(name: zone.identifier, isUTC: months.allSatisfy { zone.secondsFromGMT(for: $0) == 0 })
    }
}
