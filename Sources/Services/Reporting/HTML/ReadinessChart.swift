import Availability
import ClusterModel

/// A chart of a workload's healthy pods over time, with a line for the minimum that its PDB requires.
struct ReadinessChart {
    let workload: AvailabilityReport.Workload
    /// The path of the workload's figures in the report's JSON.
    let jsonPath: String
    /// The time to draw, which all charts of a page share.
    let interval: TimeRange
    let page: HTMLPageFormatter

    private static let (left, right, top, bottom) = (46.0, 990.0, 10.0, 130.0)

    var markup: HTMLMarkup {
        let all = workload.readinessSegments(until: page.window.end)
        guard all.contains(where: \.isDegraded) else { return "" }
        let shown = all.compactMap { $0.clamped(to: interval) }
        let maxCount = max(1, shown.map { max($0.healthy ?? 0, $0.wanted, $0.minHealthy ?? 0) }.max() ?? 1)
        let axis = TimeAxis(interval: interval, left: Self.left, right: Self.right, localTime: page.localTime)
        let name = page.localize("Healthy pods of …", "\(workload.workload)")
        return """
            <figure class="card"><h3>\(page.untranslated(workload.workload)) <span class="soft small" translate="no">\(workload.kind)</span></h3>\
            <p class="small soft">\(summary)</p>\(page.mergedIntervalsNote([workload]))\
            \(page.drawing(name, height: 152, """
                \(axis.grid(top: Self.top, bottom: Self.bottom))\(scale(maxCount))\
                \(shown.filter { !$0.isDegraded }.map { block($0, axis, maxCount) }.joined)\
                \(line(shown.map { ($0.interval, $0.healthy) }, "healthy", axis, maxCount))\
                \(line(shown.map { ($0.interval, $0.minHealthy) }, "keep", axis, maxCount))\
                \(shown.filter(\.isDegraded).map { block($0, axis, maxCount) }.joined)
                """))</figure>

            """
    }

    private var summary: HTMLMarkup {
        let figures = workload.figures
        let text: HTMLMarkup = """
            \(page.localize("Below PDB")) \(page.duration(figures.secondsBelowBudget, at: jsonPath + ".secondsBelowBudget"))
            """
        if workload.budgets.isEmpty { return text }
        return "\(text) · \(page.localize("Budget")): \(page.untranslated(workload.budgets.joined(separator: ", ")))"
    }

    /// Returns the time from the first to the last degraded moment of any of the workloads, plus a margin.
    static func sharedInterval(of workloads: [AvailabilityReport.Workload], in window: TimeRange) -> TimeRange? {
        let bad = workloads.flatMap { $0.readinessSegments(until: window.end) }.filter(\.isDegraded).map(\.interval)
        guard let first = bad.map(\.start).min(), let last = bad.map(\.end).max() else { return nil }
        let margin = max(.seconds(15), last.since(first) / 8)
        return TimeRange(from: max(window.start, first + (.zero - margin)), to: min(window.end, last + margin))
    }

    private func y(_ count: Int, _ maxCount: Int) -> Double {
        Self.bottom - Double(count) / Double(maxCount) * (Self.bottom - Self.top)
    }

    private func scale(_ maxCount: Int) -> HTMLMarkup {
        [0, maxCount].map { count -> HTMLMarkup in
            """
            <line class="axis" x1="\(Self.left)" y1="\(y(count, maxCount))" x2="\(Self.right)" y2="\(y(count, maxCount))"/>\
            <text class="end" x="\(Self.left - 6)" y="\(y(count, maxCount) + 4)">\(count)</text>
            """
        }.joined
    }

    /// Draws one period as a block whose height is the number of healthy pods. Grey means unobserved, and red means
    /// down.
    private func block(_ piece: PeriodOfUnchangedReadiness, _ axis: TimeAxis, _ maxCount: Int) -> HTMLMarkup {
        let x = axis.x(piece.interval.start)
        let width = max(piece.isDegraded ? 3 : 1, axis.x(piece.interval.end) - x)
        let top = piece.isDown ? Self.top : piece.healthy.map { y($0, maxCount) } ?? Self.top
        let (style, name) =
            piece.healthy == nil
            ? ("gap", "No data")
            : piece.isDown
                ? ("down", piece.isIntermittent ? "Intermittently down" : "Down")
                : piece.isBelowBudget
                    ? ("below", piece.isIntermittent ? "Intermittently below budget" : "Below PDB")
                    : ("area", "Healthy pods")
        return """
            <rect class="\(style)" x="\(x)" y="\(top)" width="\(width)" height="\(Self.bottom - top)"\(piece.opacity)>\
            <title>\(page.localize(name))</title></rect>
            """
    }

    /// Draws a step line, with gaps where a value is nil.
    private func line(_ values: [(TimeRange, Int?)], _ style: String, _ axis: TimeAxis, _ maxCount: Int) -> HTMLMarkup {
        var path = ""
        var drawing = false
        for (interval, value) in values {
            guard let value else {
                drawing = false
                continue
            }
            let (from, to, height) = (axis.x(interval.start), axis.x(interval.end), y(value, maxCount))
            let point: HTMLMarkup = "\(from) \(height)"
            let end: HTMLMarkup = "\(to)"
            path += "\(drawing ? "L" : "M")\(point.text)H\(end.text)"
            drawing = true
        }
        return path.isEmpty ? "" : "<path class=\"\(style)\" d=\"\(path)\"/>"
    }

    static func legend(_ page: HTMLPageFormatter) -> HTMLMarkup {
        page.legend(
            [("healthy", "Healthy pods"), ("keep", "Budget")].map { ("<path class=\"\($0.0)\" d=\"M0 5H18\"/>", $0.1) }
                + [("down", "Down"), ("below", "Below PDB"), ("gap", "No data")].map {
                    ("<rect class=\"\($0.0)\" width=\"18\" height=\"10\"/>", $0.1)
                }
        )
    }
}
