import ClusterModel

/// The sums of uptime, downtime and outages of one or more objects, such as workloads, in a report's period. All means
/// and ratios are derived from these sums.
///
/// The totals of different objects can be added. `docs/metrics.md` defines each figure.
package struct AvailabilityTotals: Hashable, Sendable {
    package var observed = Duration.zero
    package var unobserved = Duration.zero
    /// How long the measured object, such as a workload, may have existed in the report's period. Time in which the
    /// object certainly did not exist is left out. Time in which Evenkeel did not observe the cluster is included.
    package var possibleLifetime = Duration.zero
    package var down = Duration.zero
    /// The planned part of the downtime. An outage counts as planned if it began during a maintenance. If the outage
    /// lasts longer than that maintenance, the rest counts as unplanned.
    package var plannedDown = Duration.zero
    package var belowBudget = Duration.zero
    package var plannedBelowBudget = Duration.zero
    package var outages = 0
    /// The number of fully planned outages. Only an outage's downtime within the report's period is considered.
    package var plannedOutages = 0

    /// The total duration of the outages that ended in the report's period. `repairs` is the number of these outages.
    private var repaired = Duration.zero
    private var repairs = 0
    private var plannedRepaired = Duration.zero
    private var plannedRepairs = 0
    private var betweenFailures = Duration.zero
    private var failurePairs = 0
    private var undetected = Duration.zero
    private var detections = 0

    package init() {}

    /// Computes the totals of one object, such as a workload, for the period `window`.
    ///
    /// - Parameters:
    ///   - own: the object's number of healthy pods over time; nil if that was not recorded.
    ///   - budgets: the health timelines of the PDBs that select the object.
    ///   - maintenance: the periods of planned maintenance.
    ///   - observedPeriods: the periods in which the cluster was observed.
    package init(
        own: HealthTimeline?,
        budgets: [HealthTimeline] = [],
        window: TimeRange,
        maintenance: [TimeRange],
        observedPeriods: [TimeRange] = []
    ) {
        belowBudget = budgets.flatMap { $0.belowWanted(in: window) }.union.duration
        plannedBelowBudget = Self.plannedBelow(budgets, in: window, maintenance)
        let timelines = own.map { [$0] } ?? budgets
        unobserved = timelines.flatMap { $0.unobservedSinceFirstStep(in: window) }.union.duration
        guard let own else { return }
        let before = TimeRange(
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

    /// Returns the total duration of planned PDB violations in the period `window`. A violation is planned if it began
    /// during a maintenance. The violation may have begun before `window`.
    private static func plannedBelow(
        _ budgets: [HealthTimeline],
        in window: TimeRange,
        _ maintenance: [TimeRange]
    ) -> Duration {
        guard !maintenance.isEmpty, let first = budgets.compactMap({ $0.steps.first?.at }).min() else { return .zero }
        let below = budgets.flatMap { $0.belowWanted(in: TimeRange(from: first, to: window.end)) }.union
        return below.planned(by: maintenance).compactMap { $0.intersection(window) }.duration
    }

    private mutating func add(_ outages: [Outage], planned: [TimeRange]) {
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

// MARK: - Ratios and averages; nil if the divisor is zero

extension AvailabilityTotals {
    package var unplannedDown: Duration { down - plannedDown }
    package var unplannedOutages: Int { outages - plannedOutages }

    /// How completely the object, such as a workload, was observed, from 0 to 1. This is the observed time, divided by
    /// the time in which the object may have existed.
    package var coverage: Double? { share(min(observed, possibleLifetime), of: possibleLifetime) }
    /// The share of the observed time that was not downtime.
    package var availability: Double? { share(observed - down, of: observed) }

    /// The availability with planned downtime removed from the observed time, as in contracts that exclude maintenance.
    package var availabilityWithoutPlanned: Double? { share(observed - down, of: observed - plannedDown) }

    /// The mean length of the outages that ended in the report's period.
    package var meanTimeToRepair: Duration? { mean(repaired, repairs) }
    package var plannedMeanTimeToRepair: Duration? { mean(plannedRepaired, plannedRepairs) }
    package var unplannedMeanTimeToRepair: Duration? { mean(repaired - plannedRepaired, repairs - plannedRepairs) }
    package var meanTimeBetweenFailures: Duration? { mean(betweenFailures, failurePairs) }
    package var meanTimeToDetect: Duration? { mean(undetected, detections) }

    private func share(_ part: Duration, of whole: Duration) -> Double? { whole > .zero ? part / whole : nil }
    private func mean(_ sum: Duration, _ count: Int) -> Duration? { count > 0 ? sum / count : nil }
}

extension HealthTimeline {
    /// Returns the parts of the period `window` in which Evenkeel did not observe the object, such as a workload. The
    /// time before the first observation is omitted, because the object may not have existed then.
    package func unobservedSinceFirstStep(in window: TimeRange) -> [TimeRange] {
        guard let first = steps.first?.at else { return [] }
        return unobserved(in: TimeRange(from: max(first, window.start), to: window.end))
    }

    /// Returns how late Evenkeel may have noticed each outage that begins in the period `window`. The delay runs from
    /// the last time the object was seen up to the first time it was seen down. An outage is omitted if the object was
    /// never seen up before.
    package func detectionDelays(in window: TimeRange) -> [Duration] {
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
