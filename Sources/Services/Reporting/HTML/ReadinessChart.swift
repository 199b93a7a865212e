import Availability
import ClusterModel

/// A workload's healthy pods over time, with the line that its budget keeps.
struct ReadinessChart {
    let workload: PeriodReport.Workload
    /// Where its figures stand in the JSON.
    let path: String
    let page: HTMLPageContext

    private static let (left, right, top, bottom) = (46.0, 990.0, 10.0, 130.0)

    var markup: HTMLMarkup {
        let all = workload.pieces(until: page.window.end)
        guard let interval = trouble(all) else { return "" }
        let shown = all.compactMap { $0.cut(to: interval) }
        let most = max(1, shown.map { max($0.healthy ?? 0, $0.wanted, $0.keep ?? 0) }.max() ?? 1)
        let axis = TimeAxis(interval: interval, left: Self.left, right: Self.right, local: page.local)
        let figures = workload.figures
        let name = page.say(
            "Healthy pods of …: down for …, below budget for …",
            "\(workload.workload)",
            "\(page.length(figures.secondsDown))",
            "\(page.length(figures.secondsBelowBudget))"
        )
        return """
            <figure class="card"><h3>\(page.name(workload.workload)) <span class="soft small">\(workload.kind)</span></h3>\
            <p class="small soft">\(summary)</p>\(page.coarse([workload]))\
            \(page.drawing(name, height: 152, """
                \(axis.grid(top: Self.top, bottom: Self.bottom))\(scale(most))\
                \(shown.filter { !$0.isTrouble }.map { block($0, axis, most) }.joined)\
                \(line(shown.map { ($0.interval, $0.healthy) }, "healthy", axis, most))\
                \(line(shown.map { ($0.interval, $0.keep) }, "keep", axis, most))\
                \(shown.filter(\.isTrouble).map { block($0, axis, most) }.joined)
                """))</figure>

            """
    }

    private var summary: HTMLMarkup {
        let figures = workload.figures
        let text: HTMLMarkup = """
            \(page.say("Down")) \(page.length(figures.secondsDown, at: path + ".secondsDown")) · \
            \(page.say("Below budget")) \(page.length(figures.secondsBelowBudget, at: path + ".secondsBelowBudget"))
            """
        if workload.budgets.isEmpty { return text }
        return "\(text) · \(page.say("Budget")): \(page.name(workload.budgets.joined(separator: ", ")))"
    }

    /// From shortly before the first trouble to shortly after the last.
    private func trouble(_ pieces: [ReadinessSegment]) -> Interval? {
        let bad = pieces.filter(\.isTrouble)
        guard let first = bad.first?.interval.start, let last = bad.last?.interval.end else { return nil }
        let margin = max(.seconds(15), last.since(first) / 8)
        return Interval(from: max(page.window.start, first + (.zero - margin)), to: min(page.window.end, last + margin))
    }

    private func y(_ count: Int, _ most: Int) -> Double {
        Self.bottom - Double(count) / Double(most) * (Self.bottom - Self.top)
    }

    private func scale(_ most: Int) -> HTMLMarkup {
        [0, most].map { count -> HTMLMarkup in
            """
            <line class="axis" x1="\(Self.left)" y1="\(y(count, most))" x2="\(Self.right)" y2="\(y(count, most))"/>\
            <text class="end" x="\(Self.left - 6)" y="\(y(count, most) + 4)">\(count)</text>
            """
        }.joined
    }

    /// Grey where nobody looked, red where it was down, and as high as healthy pods elsewhere.
    private func block(_ piece: ReadinessSegment, _ axis: TimeAxis, _ most: Int) -> HTMLMarkup {
        let x = axis.x(piece.interval.start)
        let width = max(piece.isTrouble ? 3 : 1, axis.x(piece.interval.end) - x)
        let top = piece.isDown ? Self.top : piece.healthy.map { y($0, most) } ?? Self.top
        let (style, name) =
            piece.healthy == nil
            ? ("gap", "Unobserved")
            : piece.isDown
                ? ("down", piece.isMixed ? "At times down" : "Down")
                : piece.isBelow
                    ? ("below", piece.isMixed ? "At times below budget" : "Below budget") : ("area", "Healthy pods")
        return """
            <rect class="\(style)" x="\(x)" y="\(top)" width="\(width)" height="\(Self.bottom - top)"\(piece.opacity)>\
            <title>\(page.say(name))</title></rect>
            """
    }

    /// Steps; parted where there is no number.
    private func line(_ values: [(Interval, Int?)], _ style: String, _ axis: TimeAxis, _ most: Int) -> HTMLMarkup {
        var path = ""
        var drawing = false
        for (interval, value) in values {
            guard let value else {
                drawing = false
                continue
            }
            let (from, to, height) = (axis.x(interval.start), axis.x(interval.end), y(value, most))
            let point: HTMLMarkup = "\(from) \(height)"
            let end: HTMLMarkup = "\(to)"
            path += "\(drawing ? "L" : "M")\(point.text)H\(end.text)"
            drawing = true
        }
        return path.isEmpty ? "" : "<path class=\"\(style)\" d=\"\(path)\"/>"
    }

    static func legend(_ page: HTMLPageContext) -> HTMLMarkup {
        page.legend(
            [("healthy", "Healthy pods"), ("keep", "Budget")].map { ("<path class=\"\($0.0)\" d=\"M0 5H18\"/>", $0.1) }
                + [("down", "Down"), ("below", "Below budget"), ("gap", "Unobserved")].map {
                    ("<rect class=\"\($0.0)\" width=\"18\" height=\"10\"/>", $0.1)
                }
        )
    }
}
