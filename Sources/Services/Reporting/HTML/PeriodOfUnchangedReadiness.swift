import Availability
import ClusterModel

/// An interval in which a workload's readiness did not change.
struct PeriodOfUnchangedReadiness {
    var interval: TimeRange
    var healthy: Int?
    var wanted: Int
    var minHealthy: Int?
    var isBelowBudget: Bool
    /// True if this interval was merged from many short intervals. The workload then had the shown readiness only part
    /// of the time.
    var isIntermittent: Bool

    var isDown: Bool { healthy == 0 && wanted > 0 }
    var isDegraded: Bool { isBelowBudget || isDown }
    /// The SVG opacity attribute for drawing this segment.
    var opacity: HTMLMarkup { isIntermittent ? " fill-opacity=\"0.4\"" : "" }

    func clamped(to window: TimeRange) -> PeriodOfUnchangedReadiness? {
        interval.intersection(window).map {
            var segment = self
            segment.interval = $0
            return segment
        }
    }
}

extension AvailabilityReport.Workload {
    func readinessSegments(until end: Instant) -> [PeriodOfUnchangedReadiness] {
        let steps = (readiness ?? []).compactMap { step in Instant(text: step.at).map { ($0, step) } }
        return steps.indices.map { index in
            let step = steps[index].1
            return PeriodOfUnchangedReadiness(
                interval: TimeRange(from: steps[index].0, to: index + 1 < steps.count ? steps[index + 1].0 : end),
                healthy: step.healthy,
                wanted: step.wanted ?? 0,
                minHealthy: step.minHealthy,
                isBelowBudget: step.belowBudget ?? false,
                isIntermittent: step.isIntermittent ?? false
            )
        }
    }
}
