import Availability
import ClusterModel

/// A time in which nothing changed of a workload's readiness.
struct ReadinessSegment {
    var interval: Interval
    var healthy: Int?
    var wanted: Int
    var keep: Int?
    var isBelow: Bool
    /// It was so only at times.
    var isMixed: Bool

    var isDown: Bool { healthy == 0 && wanted > 0 }
    var isTrouble: Bool { isBelow || isDown }
    /// Of the mark that it has in a chart.
    var opacity: HTMLMarkup { isMixed ? " fill-opacity=\"0.4\"" : "" }

    func cut(to window: Interval) -> ReadinessSegment? {
        interval.intersection(window).map {
            var piece = self
            piece.interval = $0
            return piece
        }
    }
}

extension PeriodReport.Workload {
    func pieces(until end: Instant) -> [ReadinessSegment] {
        let steps = (readiness ?? []).compactMap { step in Instant(text: step.at).map { ($0, step) } }
        return steps.indices.map { index in
            let step = steps[index].1
            return ReadinessSegment(
                interval: Interval(from: steps[index].0, to: index + 1 < steps.count ? steps[index + 1].0 : end),
                healthy: step.healthy,
                wanted: step.wanted ?? 0,
                keep: step.keep,
                isBelow: step.belowBudget ?? false,
                isMixed: step.atTimes ?? false
            )
        }
    }
}
