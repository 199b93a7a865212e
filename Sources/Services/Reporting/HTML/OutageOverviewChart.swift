import Availability

/// A chart of when workloads were down, or had fewer healthy pods than their PDB requires. Each workload has a row, and
/// all rows share one time axis.
struct OutageOverviewChart {
    /// The workloads that were down, or had fewer healthy pods than their PDB requires.
    let workloads: [AvailabilityReport.Workload]
    let page: HTMLPageFormatter

    private static let maxRows = 400
    /// The number of rows that fit on an A4 page.
    private static let rowsPerPage = 80
    private static let (label, right, top, height) = (250.0, 988.0, 6.0, 14.0)

    private struct Row {
        var name: String
        var segments: [PeriodOfUnchangedReadiness]
    }

    /// The chart as HTML. Empty if no workload was down or violated its PDB.
    var markup: HTMLMarkup {
        let rows = workloads.prefix(Self.maxRows).map { workload in
            Row(
                name: workload.workload,
                segments: workload.readinessSegments(until: page.window.end).filter(\.isDegraded)
            )
        }
        let times = rows.flatMap { $0.segments.map(\.interval) }
        guard let start = times.map(\.start).min(), let end = times.map(\.end).max() else { return "" }
        let axis = TimeAxis(
            interval: TimeRange(from: start, to: end),
            left: Self.label,
            right: Self.right,
            localTime: page.localTime
        )
        let figures = stride(from: 0, to: rows.count, by: Self.rowsPerPage).map {
            figure(rows.dropFirst($0).prefix(Self.rowsPerPage), axis)
        }
        return page.mergedIntervalsNote(workloads.prefix(Self.maxRows)) + figures.joined
            + page.truncatedChartNote(workloads.count > Self.maxRows)
    }

    private func figure(_ rows: ArraySlice<Row>, _ axis: TimeAxis) -> HTMLMarkup {
        let bottom = Self.top + Double(rows.count) * Self.height
        let drawn = rows.enumerated().map { draw($1, y: Self.top + Double($0) * Self.height, axis) }.joined
        let name = "\(page.localize("Workloads down or below their PDB"))" as HTMLMarkup
        return """
            <figure class="card"><h3>\(name)</h3>\
            \(page.drawing(name, height: bottom + 24, "\(axis.grid(top: Self.top, bottom: bottom))\(drawn)"))</figure>

            """
    }

    private func draw(_ row: Row, y: Double, _ axis: TimeAxis) -> HTMLMarkup {
        let marks = row.segments.map { piece -> HTMLMarkup in
            let x = axis.x(piece.interval.start)
            let width = max(3, axis.x(piece.interval.end) - x)
            let style = piece.isDown ? "down" : "below"
            return """
                <rect class="\(style)" x="\(x)" y="\(y + 2)" width="\(width)" height="\(Self.height - 4)"\(piece.opacity)/>
                """
        }.joined
        return """
            <line class="grid" x1="\(Self.label)" y1="\(y + Self.height)" x2="\(Self.right)" y2="\(y + Self.height)"/>\
            <text class="ink end" x="\(Self.label - 10)" y="\(y + 11)">\(TerminalText.truncated(row.name, to: 36))</text>\(marks)
            """
    }
}

extension HTMLPageFormatter {
    /// Renders a note that explains the chart's pale parts, where the health changed too often to draw each change.
    func mergedIntervalsNote(_ workloads: some Sequence<AvailabilityReport.Workload>) -> HTMLMarkup {
        let isCoarse = workloads.contains {
            $0.readinessSegments(until: window.end).contains { $0.isIntermittent && $0.isDegraded }
        }
        return isCoarse
            ? note(
                """
                In shaded areas, the status changed too often to show in detail. Workloads were intermittently down \
                or had fewer healthy pods than their PDB requires.
                """
            )
            : ""
    }
}
