import Availability
import ClusterModel

/// A chart of an SLO's remaining error budget over time. A second line shows spending at a constant rate, for
/// comparison.
struct ErrorBudgetChart {
    let objective: AvailabilityReport.SLOResult
    /// The location of the SLO in the report's JSON data.
    let jsonPath: String
    let page: HTMLPageFormatter

    private static let (left, right, top, bottom) = (56.0, 990.0, 12.0, 150.0)

    /// The chart as HTML. Empty if too little was observed, because a full budget would look like a success.
    var markup: HTMLMarkup {
        let (allowed, spent) = (objective.outcome.secondsAllowed, objective.outcome.secondsSpent)
        let hasData = objective.outcome.met != nil || spent > 0
        guard allowed > 0, hasData, let from = Instant(text: objective.from), let to = Instant(text: objective.to)
        else {
            return ""
        }
        let axis = TimeAxis(
            interval: TimeRange(from: from, to: to),
            left: Self.left,
            right: Self.right,
            localTime: page.localTime
        )
        let lowest = min(0, 1 - spent / allowed)
        let name = page.localize(
            "Error budget for …: … spent, … left",
            "\(objective.title)",
            "\(ReportNumberFormatter.fraction(spent / allowed))",
            "\(page.duration(allowed - spent))"
        )
        return """
            <figure class="card"><h3>\(page.untranslated(objective.title)) · \(page.percent(objective.target, at: jsonPath + ".target"))</h3>\
            \(page.drawing(name, height: 172, """
                \(axis.grid(top: Self.top, bottom: Self.bottom))\(scale(lowest))\
                <line class="ideal" x1="\(Self.left)" y1="\(y(1, lowest))" x2="\(Self.right)" y2="\(y(0, lowest))"/>\
                <path class="left" d="\(jsonPath(axis, allowed, lowest))"/>
                """))</figure>

            """
    }

    private func y(_ share: Double, _ lowest: Double) -> Double {
        Self.top + (1 - share) / (1 - lowest) * (Self.bottom - Self.top)
    }

    private func scale(_ lowest: Double) -> HTMLMarkup {
        ([1, 0] + (lowest < -0.05 ? [lowest] : [])).map { share -> HTMLMarkup in
            """
            <line class="axis" x1="\(Self.left)" y1="\(y(share, lowest))" x2="\(Self.right)" y2="\(y(share, lowest))"/>\
            <text class="end" x="\(Self.left - 6)" y="\(y(share, lowest) + 4)">\(Int((share * 100).rounded())) %</text>
            """
        }.joined
    }

    private func jsonPath(_ axis: TimeAxis, _ allowed: Double, _ lowest: Double) -> String {
        var left = 1.0
        var last = axis.interval.start
        var path: HTMLMarkup = "M\(Self.left) \(y(1, lowest))"
        for spending in objective.spending {
            guard let from = Instant(text: spending.from), let to = Instant(text: spending.to) else { continue }
            path = "\(path)L\(axis.x(max(from, last))) \(y(left, lowest))"
            left = 1 - spending.secondsSpent / allowed
            path = "\(path)L\(axis.x(to)) \(y(left, lowest))"
            last = to
        }
        return ("\(path)H\(Self.right)" as HTMLMarkup).text
    }

    static func legend(_ page: HTMLPageFormatter) -> HTMLMarkup {
        page.legend([
            ("<path class=\"left\" d=\"M0 5H18\"/>", "Error budget left"),
            ("<line class=\"ideal\" x1=\"0\" y1=\"5\" x2=\"18\" y2=\"5\"/>", "Steady burn rate"),
        ])
    }
}
