package import ClusterModel
package import Reporting

/// Renders the status of all sites (remote locations with an Evenkeel agent) as one HTML file. Sites with problems come
/// first.
package struct RemoteSitesHTMLRenderer {
    private let entries: [RemoteSiteStatus]
    private let now: Instant
    private let page: HTMLPageFormatter

    package init(_ entries: [RemoteSiteStatus], now: Instant, language: ReportLanguage = .en) {
        (self.entries, self.now, page) = (entries.sortedByUrgency, now, HTMLPageFormatter(language))
    }

    package var text: String {
        let title = page.localize("Sites")
        let open = entries.filter { !($0.problems + $0.waiting + $0.notes).isEmpty }
        return page.document(
            title: title,
            heading: "\(title)",
            header:
                "<p class=\"soft\">\(page.localize("As their reports said until … (UTC).", page.time("\(now)")))</p>",
            main: """
                \(tiles)\(page.section("What they need", open.map(attentionCard).joined))\
                \(page.section("All sites", page.table("All sites", Self.columnTitles, left: Self.columnTitles.count, entries.map(row))))\
                \(page.section("Last runs", runs))
                """,
            footer: "\(page.localize("Made by Evenkeel. Availability is that of all workloads over the last 30 days."))"
        )
    }

    private var tiles: HTMLMarkup {
        func tile(_ name: String, _ count: Int, _ note: String, isBad: Bool = true) -> (String, HTMLMarkup, HTMLMarkup)
        {
            let style = isBad && count > 0 ? "bad" : ""
            return (name, "<span class=\"\(style)\">\(count)</span>", "\(page.localize(note))")
        }
        return page.tiles([
            tile("Need you", entries.count { !$0.problems.isEmpty }, "sites with trouble"),
            tile("Wait", entries.count { !$0.waiting.isEmpty }, "for a person or a time", isBad: false),
            tile("Silent", entries.count(where: \.isSilent), "for more than two hours"),
            tile("Sites", entries.count, "with reports", isBad: false),
        ])
    }

    private static let columnTitles = [
        "Site", "State", "Available", "Objectives", "Last run", "Last report", "Release", "Order",
    ]

    private func row(_ entry: RemoteSiteStatus) -> HTMLMarkup {
        let (word, style) = entry.state
        return """
            <th class="l" scope="row" translate="no">\(entry.site)</th><td class="l">\(page.badge(word, style))</td>\
            <td class="l">\(page.localize(entry.availability?.availabilityText ?? "—"))</td>\
            <td class="l">\(entry.availability.map(objectives) ?? "—")</td>\
            <td class="l">\(page.translate(entry.runs.first?.summaryText ?? "none"))</td><td class="l">\(page.time("\(entry.lastReportAt)"))</td>\
            <td class="l" translate="no">\(entry.release)</td><td class="l">\(entry.serial)</td>
            """
    }

    /// Renders each availability objective (SLO), with the measured availability.
    private func objectives(_ service: RemoteSiteReport.AvailabilitySummary) -> HTMLMarkup {
        if service.objectives.isEmpty { return "\(page.localize("none"))" }
        return service.objectives.map { objective -> HTMLMarkup in
            guard let availability = objective.outcome.availability, objective.outcome.met != nil else {
                return "<span class=\"sub\">\(page.localize("no data"))</span>"
            }
            let actual = ReportNumberFormatter.availability(availability, target: objective.target)
            let target = ReportNumberFormatter.percent(objective.target)
            let text = page.localize("…, target …", "\(actual)", "\(target)")
            return "<span class=\"sub\(objective.outcome.met == false ? " bad" : "")\">\(text)</span>"
        }.joined
    }

    private func attentionCard(_ entry: RemoteSiteStatus) -> HTMLMarkup {
        let all =
            entry.problems.map { ("Needs you", "bad", $0) } + entry.waiting.map { ("Waits", "warn", $0) }
            + entry.notes.map { ("Note", "", $0) }
        let lines = all.map { word, style, text -> HTMLMarkup in
            "<dt class=\"\(style)\">\(page.localize(word))</dt><dd>\(page.translate(text))</dd>"
        }
        return "<div class=\"card\"><h3 translate=\"no\">\(entry.site)</h3><dl>\(lines.joined)</dl></div>"
    }

    private var runs: HTMLMarkup {
        let rows = entries.flatMap { entry in
            entry.runs.map { run -> HTMLMarkup in
                """
                <th class="l" scope="row" translate="no">\(entry.site)</th><td class="l" translate="no">\(run.run)</td>\
                <td class="l">\(page.translate(run.summaryText))</td><td class="wrap l">\(page.translate(run.reason ?? ""))</td>
                """
            }
        }
        return rows.isEmpty
            ? "<p>\(page.localize("None yet."))</p>"
            : page.table("Last runs", ["Site", "Run", "State", "Reason"], left: 4, rows)
    }
}
