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
                \(tiles)<div class="sites">\(page.section("All sites", page.table("All sites", Self.columnTitles, left: Self.columnTitles.count, entries.map(row))))</div>\
                \(page.section("What they need", open.map(attentionCard).joined))\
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
            tile("Silent", entries.count(where: \.isSilent), "for longer than they allow"),
            tile("Sites", entries.count, "with reports", isBad: false),
        ])
    }

    private static let columnTitles = [
        "Site", "State", "Kubernetes, kernel", "Last patch", "Available", "Objectives", "Order", "Last report",
    ]

    private func row(_ entry: RemoteSiteStatus) -> HTMLMarkup {
        let cells: [HTMLMarkup] = [
            page.badge(entry.state.word, entry.state.style), entry.facts.map(versions) ?? "—",
            (entry.facts?.lastPatch.map(age) ?? "—") + nextWindow(of: entry),
            "\(page.localize(entry.availability?.availabilityText ?? "—"))",
            objectives(of: entry), order(of: entry),
            "\(page.time("\(entry.lastReportAt)"))\(detail(page.untranslated("Evenkeel \(entry.release)")))",
        ]
        let rest = cells.map { "<td class=\"l\">\($0)</td>" as HTMLMarkup }.joined
        return "<th class=\"l\" scope=\"row\" translate=\"no\">\(entry.site)</th>\(rest)"
    }

    private func detail(_ text: HTMLMarkup, style: String = "") -> HTMLMarkup {
        "<span class=\"sub \(style)\">\(text)</span>"
    }

    private func versions(_ facts: SiteFacts) -> HTMLMarkup {
        "\(page.untranslated(facts.versions.joined(separator: ", ")))\(facts.kernels.map { detail(page.untranslated($0)) }.joined)"
    }

    private func nextWindow(of entry: RemoteSiteStatus) -> HTMLMarkup {
        entry.nextWindow.map { detail("\(page.translate("next window: \($0.text)"))") } ?? ""
    }

    private func age(_ instant: Instant) -> HTMLMarkup {
        let days = max(0, Int(now.since(instant).components.seconds / 86_400))
        return "\(page.translate("\(days, "day") ago"))"
    }

    private func order(of entry: RemoteSiteStatus) -> HTMLMarkup {
        guard let order = entry.presentOrder else { return "\(entry.serial)" }
        let place = page.localize("stage … of …", "\(order.stage)", "\(order.stages)")
        return """
            <span class="\(order.needsPerson ? "bad" : "")">\(page.translate(order.stateText))</span>\
            \(detail(page.untranslated(order.title)))\(detail(place))
            """
    }

    private func objectives(of entry: RemoteSiteStatus) -> HTMLMarkup {
        if entry.objectives.isEmpty { return "\(page.localize("none"))" }
        let lines = entry.objectives.map { objective -> HTMLMarkup in
            let name = page.untranslated(objective.name.map { "\($0): " } ?? "")
            guard let availability = objective.availability, objective.met != nil else {
                return detail("\(name)\(page.localize("no data"))")
            }
            let actual = ReportNumberFormatter.availability(availability, target: objective.target)
            let text = page.localize("…, target …", "\(actual)", "\(ReportNumberFormatter.percent(objective.target))")
            return detail("\(name)\(text)", style: objective.met == false ? "bad" : "")
        }
        return "\(entry.facts?.month ?? page.localize("last 30 days"))\(lines.joined)"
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
