/// Somebody's wish that a node stays in service until a moment, as an annotation on the node or on one of its pods.
package enum MaintenanceHold {
    package static let annotation = "evenkeel.io/hold"

    /// Reads `2026-12-24T06:00Z month-end run, Kim`: until when, and why.
    ///
    /// A text that begins with no date holds the node until the annotation is removed.
    package static func parse(_ text: String, marker: String) -> ExternalMaintenance {
        let first = text.prefix { $0 != " " }
        let until = Instant(deadline: String(first))
        let reason = until == nil ? text[...] : text.dropFirst(first.count).drop { $0 == " " }
        var work = ExternalMaintenance(by: String(reason), marker: marker, state: .holding)
        work.until = until
        return work
    }
}

extension Pod {
    /// The wish that its annotation states for its node; nil where there is none, or the pod has ended.
    package var maintenanceHold: ExternalMaintenance? {
        isFinished ? nil : hold.map { MaintenanceHold.parse($0, marker: "\(MaintenanceHold.annotation) on pod \(id)") }
    }
}

extension Instant {
    /// The end of a day written as `2026-12-24`, or a moment in RFC 3339, its seconds left out or not; nil for days that no
    /// calendar has.
    package init?(deadline text: String) {
        let isDay = !text.contains("T")
        let hasSeconds = text.count { $0 == ":" } != 1
        let whole = isDay ? text + "T00:00:00Z" : hasSeconds ? text : text.replacing("Z", with: ":00Z")
        guard let instant = Instant(text: whole) else { return nil }
        guard "\(instant)".hasPrefix(isDay ? text : String(whole.prefix(19))) else { return nil }
        self = isDay ? instant + .seconds(86_400) : instant
    }
}
