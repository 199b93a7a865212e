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
            .right("ORDER", isExtra: true),
            .right("AVAILABLE"), .left("OBJECTIVES"), .left("LAST RUN"), .left("STATE"),
        ])
        for entry in entries {
            table.add([
                .init(entry.site),
                .init(
                    "\(DurationFormatter.text(.seconds(now.since(entry.lastReportAt).components.seconds))) ago",
                    entry.isSilent ? .bad : .plain
                ),
                .init(entry.release), .init("\(entry.serial)"), .init(entry.availability?.availabilityText ?? "—"),
                .init(
                    entry.availability?.objectivesText ?? "",
                    entry.availability?.areObjectivesMet == false ? .bad : .plain
                ),
                .init(entry.runs.first?.summaryText.description ?? "none"),
                .init(entry.state.word, ["bad": .bad, "good": .good][entry.state.style] ?? .plain),
            ])
        }
        // Print the problems in full below the table, because each text also says how to solve the problem.
        let needs = entries.flatMap { entry in
            entry.problems.map { "\(entry.site) needs you: \($0)" } + entry.waiting.map { "\(entry.site) waits: \($0)" }
                + entry.notes.map { "\(entry.site): \($0)" }
        }
        return table.render(width: width, color: color)
            + (needs.isEmpty ? "" : "\n" + needs.map { TerminalText.sanitized($0) + "\n" }.joined())
    }
}
