package import ClusterModel
package import Rollout

/// When a site next allows maintenance, as its report tells the desk.
package struct SiteWindow: Hashable, Sendable, Codable {
    /// True if a window was open at the time of the report.
    var isOpen = false
    /// The next opening after the report. Nil if none comes within two years.
    var opens: Instant?
    /// That time in the site's time zone.
    var localTime: String?
    /// The reason of a freeze before it.
    var freeze: String?

    /// Nil if the calendar is always open.
    package init?(_ calendar: MaintenanceWindowSchedule, now: Instant) {
        if calendar.isAlwaysOpen { return nil }
        (isOpen, opens) = (calendar.closingTime(after: now) != nil, calendar.nextOpening(after: now))
        localTime = opens.map(calendar.text)
        if !isOpen { freeze = calendar.freeze(between: now, and: opens ?? now)?.reason }
    }

    package var text: LocalizableMessage {
        guard !isOpen else { return "open now" }
        let time: LocalizableMessage = localTime.map { "\($0)" } ?? "none"
        return freeze.map { "\(time), after a maintenance freeze (\($0))" } ?? time
    }

    /// Returns a warning if an order that expires at `end` cannot start at the site.
    package func problem(forOrderUntil end: Instant) -> LocalizableMessage? {
        if isOpen { return nil }
        guard let opens else { return "the site has no maintenance window in the next two years" }
        return opens < end
            ? nil
            : "the order expires at \(end), but the site's next maintenance window does not open until \(text); recreate the order with a longer --valid-for"
    }
}
