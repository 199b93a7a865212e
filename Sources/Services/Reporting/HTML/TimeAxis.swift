import Availability
import ClusterModel

/// The time axis of a chart. Maps instants to x coordinates, and chooses the ticks.
struct TimeAxis {
    let interval: TimeRange
    let left: Double
    let right: Double
    let localTime: LocalTimeFormatter

    private static let steps: [Int64] = [
        1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400, 172_800, 604_800,
        1_209_600, 2_592_000,
    ]

    func x(_ instant: Instant) -> Double {
        let length = max(1, Double(interval.end.milliseconds - interval.start.milliseconds))
        let part = Double(instant.milliseconds - interval.start.milliseconds) / length
        return left + min(1, max(0, part)) * (right - left)
    }

    /// Draws the vertical grid lines from `top` to `bottom`, with their labels underneath.
    func grid(top: Double, bottom: Double) -> HTMLMarkup {
        ticks.map { tick -> HTMLMarkup in
            let x = x(tick)
            return """
                <line class="grid" x1="\(x)" y1="\(top)" x2="\(x)" y2="\(bottom)"/>\
                <text class="mid" x="\(x)" y="\(bottom + 16)">\(label(tick))</text>
                """
        }.joined
    }

    /// The times at which the axis has ticks: about eight at most, at round times of the local time zone.
    var ticks: [Instant] {
        let offset = localTime.offset(at: interval.start)
        let start = interval.start.milliseconds + offset
        let end = interval.end.milliseconds + offset
        var moment = (start / step) * step
        if moment < start { moment += step }
        var ticks: [Instant] = []
        while moment <= end, ticks.count < 12 {
            ticks.append(Instant(milliseconds: moment - offset))
            moment += step
        }
        return ticks
    }

    private var step: Int64 {
        let length = interval.duration.milliseconds
        return (Self.steps.first { length / ($0 * 1000) <= 8 } ?? 2_592_000) * 1000
    }

    private func label(_ instant: Instant) -> String {
        let text = localTime.text(instant)
        if step >= 86_400_000 { return String(text.dropFirst(5).prefix(5)) }
        if interval.duration > .seconds(86_400) { return localTime.short(instant) }
        return step < 60_000 ? String(text.suffix(8)) : String(text.suffix(8).prefix(5))
    }
}
