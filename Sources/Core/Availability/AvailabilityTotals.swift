import ClusterModel

/// What a thing, or many, went through in a window, in sums from which every mean and share follows.
///
/// Tallies of disjoint things add up. `docs/metrics.md` defines each figure.
package struct AvailabilityTotals: Hashable, Sendable {
    package var observed = Duration.zero
    package var unobserved = Duration.zero
    /// Time in which the thing may have been there: all but what somebody looked at without seeing it yet.
    package var possibleLifetime = Duration.zero
    package var down = Duration.zero
    /// Of `down`, what belongs to outages that began in maintenance, up to the end of that.
    package var plannedDown = Duration.zero
    package var belowBudget = Duration.zero
    package var plannedBelowBudget = Duration.zero
    package var outages = 0
    /// Those of which no part in the window is unplanned.
    package var plannedOutages = 0

    /// Whole length and number of the outages that ended in the window.
    private var repaired = Duration.zero
    private var repairs = 0
    private var plannedRepaired = Duration.zero
    private var plannedRepairs = 0
    private var betweenFailures = Duration.zero
    private var failurePairs = 0
    private var undetected = Duration.zero
    private var detections = 0

    package init() {}

    /// - Parameters:
    ///   - own: What was seen of the thing itself; nil where it has no number of pods.
    ///   - budgets: What was seen of the budgets that guard it.
    ///   - maintenance: When something was out of service on purpose.
    ///   - looks: When anybody looked at the cluster.
    package init(
        own: HealthTimeline?,
        budgets: [HealthTimeline] = [],
        window: Interval,
        maintenance: [Interval],
        observedPeriods: [Interval] = []
    ) {
        belowBudget = budgets.flatMap { $0.belowWanted(in: window) }.union.duration
        plannedBelowBudget = Self.plannedBelow(budgets, in: window, maintenance)
        let timelines = own.map { [$0] } ?? budgets
        unobserved = timelines.flatMap { $0.unobservedSinceFirstStep(in: window) }.union.duration
        guard let own else { return }
        let before = Interval(
            from: window.start,
            to: max(window.start, min(own.steps.first?.at ?? window.end, window.end))
        )
        possibleLifetime = window.duration - observedPeriods.compactMap { $0.intersection(before) }.duration
        observed = own.observed(in: window).duration
        let planned = own.plannedOutages(until: window.end, by: maintenance)
        plannedDown = planned.compactMap { $0.intersection(window) }.flatMap { own.down(in: $0) }.duration
        add(own.outages(in: window), planned: planned)
        for delay in own.detectionDelays(in: window) {
            undetected += delay
            detections += 1
        }
    }

    /// By where each unbroken part began, be it before the window.
    private static func plannedBelow(
        _ budgets: [HealthTimeline],
        in window: Interval,
        _ maintenance: [Interval]
    ) -> Duration {
        guard !maintenance.isEmpty, let first = budgets.compactMap({ $0.steps.first?.at }).min() else { return .zero }
        let below = budgets.flatMap { $0.belowWanted(in: Interval(from: first, to: window.end)) }.union
        return below.planned(by: maintenance).compactMap { $0.intersection(window) }.duration
    }

    private mutating func add(_ outages: [Outage], planned: [Interval]) {
        for outage in outages {
            down += outage.down
            self.outages += 1
            let isPlanned = outage.isPlanned(in: planned)
            plannedOutages += isPlanned ? 1 : 0
            guard let repair = outage.repairTime else { continue }
            repaired += repair
            repairs += 1
            plannedRepaired += isPlanned ? repair : .zero
            plannedRepairs += isPlanned ? 1 : 0
        }
        for (earlier, later) in zip(outages, outages.dropFirst()) {
            betweenFailures += later.start.since(earlier.start)
            failurePairs += 1
        }
    }

    package static func + (left: AvailabilityTotals, right: AvailabilityTotals) -> AvailabilityTotals {
        var sum = left
        sum.observed += right.observed
        sum.unobserved += right.unobserved
        sum.possibleLifetime += right.possibleLifetime
        sum.down += right.down
        sum.plannedDown += right.plannedDown
        sum.belowBudget += right.belowBudget
        sum.plannedBelowBudget += right.plannedBelowBudget
        sum.outages += right.outages
        sum.plannedOutages += right.plannedOutages
        sum.repaired += right.repaired
        sum.repairs += right.repairs
        sum.plannedRepaired += right.plannedRepaired
        sum.plannedRepairs += right.plannedRepairs
        sum.betweenFailures += right.betweenFailures
        sum.failurePairs += right.failurePairs
        sum.undetected += right.undetected
        sum.detections += right.detections
        return sum
    }
}

// MARK: - What follows from the sums; nil where there is nothing to divide by

extension AvailabilityTotals {
    package var unplannedDown: Duration { down - plannedDown }
    package var unplannedOutages: Int { outages - plannedOutages }

    /// Observed time as a part of all time in which the thing may have been there.
    package var coverage: Double? { share(min(observed, possibleLifetime), of: possibleLifetime) }
    /// Observed time that was not down, as a part of all observed time.
    package var availability: Double? { share(observed - down, of: observed) }

    /// The same with planned downtime taken out of the observed time, as contracts that exclude maintenance count.
    package var availabilityWithoutPlanned: Double? { share(observed - down, of: observed - plannedDown) }

    /// The mean length of the outages that ended in the window.
    package var meanTimeToRepair: Duration? { mean(repaired, repairs) }
    package var plannedMeanTimeToRepair: Duration? { mean(plannedRepaired, plannedRepairs) }
    package var unplannedMeanTimeToRepair: Duration? { mean(repaired - plannedRepaired, repairs - plannedRepairs) }
    package var meanTimeBetweenFailures: Duration? { mean(betweenFailures, failurePairs) }
    package var meanTimeToDetect: Duration? { mean(undetected, detections) }

    private func share(_ part: Duration, of whole: Duration) -> Double? { whole > .zero ? part / whole : nil }
    private func mean(_ sum: Duration, _ count: Int) -> Duration? { count > 0 ? sum / count : nil }
}

extension HealthTimeline {
    /// Gaps from the first step on; before it the thing may not even have been there.
    package func unobservedSinceFirstStep(in window: Interval) -> [Interval] {
        guard let first = steps.first?.at else { return [] }
        return unobserved(in: Interval(from: max(first, window.start), to: window.end))
    }

    /// For each outage that begins in the window, and before which the thing was seen not to be down, how long nobody
    /// had looked when it was first seen: at most so long it may have gone unnoticed.
    package func detectionDelays(in window: Interval) -> [Duration] {
        var delays: [Duration] = []
        var lastUp: Instant?
        var wasDown = false
        for (index, step) in steps.enumerated() where step.observed {
            if index + 1 < steps.count, steps[index + 1].at == step.at { continue }
            if step.isDown, !wasDown, let lastUp, step.at >= window.start, step.at < window.end {
                delays.append(step.at.since(lastUp))
            }
            wasDown = step.isDown
            lastUp = step.isDown ? nil : index + 1 < steps.count ? steps[index + 1].at : step.at
        }
        return delays
    }
}
