/// What was promised of a thing.
package struct AvailabilityObjective: Hashable, Sendable {
    /// The part of the time in which it is to be available, below 1.
    package var availability: Double
    /// The rolling time that the promise speaks of.
    package var window: Duration
    /// False where the contract does not count maintenance.
    package var countsPlanned: Bool

    package init(availability: Double, window: Duration, countsPlanned: Bool = true) {
        self.availability = availability
        self.window = window
        self.countsPlanned = countsPlanned
    }
}

/// How much downtime an objective allows, and how much of it is spent.
///
/// It is that of all the time in which the things may have been there, however much of it was observed: what nobody saw
/// spends none.
package struct ErrorBudget: Hashable, Sendable {
    package var allowed: Duration
    package var spent: Duration

    /// - Parameters:
    ///   - tally: what the things went through in the window.
    ///   - time: how long the things that the promise stands for may have been there, each by itself.
    package init(_ objective: AvailabilityObjective, _ tally: AvailabilityTotals, over time: Duration) {
        let counted = objective.countsPlanned ? time : time - tally.plannedDown
        allowed = counted * (1 - objective.availability)
        spent = objective.countsPlanned ? tally.down : tally.unplannedDown
    }

    /// Negative where more was spent than allowed.
    package var remaining: Duration { allowed - spent }

    /// 1 where all of it is spent; nil where there is none.
    package var spentShare: Double? { allowed > .zero ? spent / allowed : nil }

    /// Holds where nothing was observed too.
    package var isMet: Bool { spent <= allowed }
}
