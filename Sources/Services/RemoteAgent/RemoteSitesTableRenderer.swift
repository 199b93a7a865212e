package import ClusterModel
import Reporting

/// Renders the status of all sites as a table for the terminal.
package struct RemoteSitesTableRenderer {
    private let entries: [RemoteSiteStatus]
    private let now: Instant

    package init(_ entries: [RemoteSiteStatus], now: Instant) {
        (self.entries, self.now) = (entries.sortedByUrgency, now)
    }

    package func text(width: Int, color: Bool) -> String {
        var table = TextTable([
            .name("SITE"), .right("HEARD"), .left("RELEASE", isExtra: true),
            .right("ORDER", isExtra: true), .left("KUBERNETES", isExtra: true),
            .right("AVAILABLE"), .left("OBJECTIVES"), .left("LAST RUN"), .left("STATE"),
        ])
        for entry in entries {
            table.add([
                .init(entry.site),
                .init(
                    "\(DurationFormatter.text(.seconds(now.since(entry.lastReportAt).components.seconds))) ago",
                    entry.isSilent ? .bad : .plain
                ),
                .init(entry.release), .init("\(entry.serial)"),
                .init(entry.facts?.versions.joined(separator: ", ") ?? ""),
                .init(entry.availability?.availabilityText ?? "—"),
                .init(
                    entry.objectivesText,
                    entry.objectives.contains { $0.met == false } ? .bad : .plain
                ),
                .init(entry.runs.first?.summaryText.description ?? "none"),
                .init(entry.state.word, ["bad": .bad, "good": .good][entry.state.style] ?? .plain),
            ])
        }
        // Print the problems in full below the table, because each text also says how to solve the problem.
        let needs = entries.flatMap { entry -> [String] in
            let problems = entry.problems.map { "\(entry.site) needs you: \($0)" }
            let waits = entry.waiting.map { "\(entry.site) waits: \($0)" }
            var notes = entry.notes.map { "\(entry.site): \($0)" }
            if let window = entry.nextWindow { notes.append("\(entry.site): next window: \(window.text)") }
            return problems + waits + notes + entry.failureLines()
        }
        return table.render(width: width, color: color)
            + (needs.isEmpty ? "" : "\n" + needs.map { TerminalText.sanitized($0) + "\n" }.joined())
    }
}

extension RemoteSiteStatus {
    /// For example `2 of 3 met`. Empty if there are no objectives.
    fileprivate var objectivesText: String {
        let known = objectives.compactMap(\.met)
        if known.isEmpty { return objectives.isEmpty ? "" : "no data" }
        return "\(known.count(where: \.self)) of \(objectives.count) met"
    }
}
