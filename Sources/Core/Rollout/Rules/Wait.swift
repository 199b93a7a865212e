package import ClusterModel

/// What a node or the run waits for. The timers, the timeouts, `status` and the log all read this one value.
struct Wait {
    struct Deadline {
        var at: Instant
        /// The event that ends the wait after that time. Nil if another wait, or the running action, reports it.
        var event: () -> RunEvent?

        init(_ at: Instant, then event: @autoclosure @escaping () -> RunEvent?) { (self.at, self.event) = (at, event) }

        /// Creates a deadline that has already passed at the time `end`.
        init(before end: Instant, then event: RunEvent) { self.init(end + .milliseconds(-1), then: event) }
    }

    var reason: LocalizableMessage
    var since: Instant
    /// Nil only for a wait that ends with a running action, with another wait, or at a time in `recheckAt`.
    var deadline: Deadline?
    /// The times at which the rule might answer differently, although nothing has happened.
    var recheckAt: [Instant]

    init(_ reason: LocalizableMessage, since: Instant, deadline: Deadline?, recheckAt: [Instant] = []) {
        (self.reason, self.since, self.deadline, self.recheckAt) = (reason, since, deadline, recheckAt)
    }

    /// Creates the wait of a running action, which reports its timeout itself.
    init(following other: WaitDescription) {
        self.init(other.reason, since: other.since, deadline: other.until.map { Deadline($0, then: nil) })
    }

    var description: WaitDescription { WaitDescription(reason, since: since, until: deadline?.at) }

    static func firstToExpire(of waits: [Wait]) -> Wait? {
        let never = Instant(milliseconds: .max)
        return waits.min { ($0.deadline?.at ?? never, $0.reason) < ($1.deadline?.at ?? never, $1.reason) }
    }

    /// The event to record because the deadline has passed.
    func timeout(at now: Instant) -> RunEvent? { deadline.flatMap { now > $0.at ? $0.event() : nil } }

    /// The next time at which the state machine must decide again.
    func timer(after now: Instant) -> Instant? {
        (recheckAt + (deadline.map { [$0.at + .milliseconds(1)] } ?? [])).filter { $0 > now }.min()
    }
}

/// The answer of a rule: what to do now, and what to wait for.
struct Decision {
    var effects: [RunEffect] = []
    /// The wait that `status` and the log show.
    var wait: Wait?
    /// Further waits, of which only the timers count.
    var otherWaits: [Wait] = []

    var isIdle: Bool { effects.isEmpty && wait == nil && otherWaits.isEmpty }

    /// There is nothing to do, and nothing to wait for.
    static var idle: Decision { Decision() }

    static func record(_ event: RunEvent) -> Decision { Decision(effects: [.record(event)]) }

    static func wait(_ wait: Wait, doing effects: [RunEffect] = []) -> Decision {
        Decision(effects: effects, wait: wait)
    }

    func adding(_ others: [RunEffect]) -> Decision { beside(Decision(effects: others)) }

    /// Adds the effects and the timers of a decision about other work.
    func beside(_ other: Decision) -> Decision {
        let waits = otherWaits + other.otherWaits + [other.wait].compactMap(\.self)
        return Decision(effects: effects + other.effects, wait: wait, otherWaits: waits)
    }
}

/// Describes what a run or one of its nodes is waiting for.
package struct WaitDescription: Hashable, Sendable, Codable {
    package var reason: LocalizableMessage
    package var since: Instant
    /// The time when the run stops waiting. Nil if there is no timeout.
    package var until: Instant?

    package init(_ reason: LocalizableMessage, since: Instant, until: Instant? = nil) {
        (self.reason, self.since, self.until) = (reason, since, until)
    }
}
