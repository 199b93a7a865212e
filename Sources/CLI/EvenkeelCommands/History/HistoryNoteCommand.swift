import ArgumentParser
import Availability
import ClusterModel
import Config
import Foundation
import Operations
import Reporting
import Storage
import Support

struct HistoryNoteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "note",
        abstract: "Add a cause or ticket to an incident, or mark the incident as excluded under your SLA.",
        discussion: """
            Find the incident's ID with `evenkeel report`. If the incident already has a note, only the fields that \
            you specify are updated. Every change is recorded with its author and time. If you specify no changes, \
            this command prints the note's change history.

              evenkeel history note 20261012-031405 --cause 'Power cut' --ticket OPS-12
              evenkeel history note 20261012-031405 --excluded --author 'Kim Minji'
              evenkeel history note 20261012-031405 --withdraw

            Exit codes: 0 success, 1 failed, 64 usage error.
            """
    )

    private static let longestText = 500

    @Argument(help: "The incident ID.")
    var incident: String

    @Option(help: ArgumentHelp("The cause, as free text. Pass '' to clear it.", valueName: "text"))
    var cause: String?

    @Option(help: ArgumentHelp("The action taken. Pass '' to clear it.", valueName: "text"))
    var action: String?

    @Option(
        name: .customLong("ticket"),
        help: ArgumentHelp("A ticket number. Pass '' to clear it. Repeatable.", valueName: "text")
    )
    var tickets: [String] = []

    @Flag(
        inversion: .prefixedNo,
        help: """
            Whether the incident is excluded under your SLA. Reports show availability both with and without excluded \
            incidents.
            """
    )
    var excluded: Bool?

    @Flag(help: "Withdraw the entire note.")
    var withdraw = false

    @Option(
        name: .customLong("workload"),
        help: "Apply only to outages of this workload, as NAMESPACE/NAME; * is a wildcard. Repeatable."
    )
    var workloads: [String] = []

    @Option(help: ArgumentHelp("Your name. Defaults to USER@HOST.", valueName: "name"))
    var author: String?

    @OptionGroup var records: JournalLocationOptions

    @OptionGroup(title: "Prometheus") var prometheus: PrometheusOptions

    private var ticket: String? {
        tickets.isEmpty ? nil : tickets.filter { !$0.isEmpty }.withoutRepeats.joined(separator: ", ")
    }
    private var hasChanges: Bool { cause != nil || action != nil || ticket != nil || excluded != nil }

    mutating func validate() throws {
        if withdraw, hasChanges {
            throw ValidationError("--withdraw removes the whole note, so it cannot be combined with other changes")
        }
        for (option, text) in [("--cause", cause), ("--action", action), ("--ticket", ticket), ("--author", author)] {
            guard let text else { continue }
            if text.count > Self.longestText || text.unicodeScalars.contains(where: { $0.value < 32 })
                || TerminalSafeText.of(text) != text
            {
                throw ValidationError("\(option) must be one line of at most \(Self.longestText) characters")
            }
        }
        if author?.allSatisfy(\.isWhitespace) == true { throw ValidationError("--author is empty: specify a name") }
        if let workload = workloads.last, !workload.contains(where: { "/*?".contains($0) }) {
            throw ValidationError(
                "invalid --workload \u{201C}\(workload)\u{201D}: expected NAMESPACE/NAME, for example shop/\(workload)"
            )
        }
    }

    func run() async throws {
        try await CommandErrorHandler.reporting {
            guard let id = IncidentID(incident) else {
                throw UserError(
                    """
                    invalid incident ID \u{201C}\(incident)\u{201D} (expected an ID such as 20261012-031405); \
                    \(listHint)
                    """,
                    isUsageError: true
                )
            }
            let now = MonotonicWallClock().now
            var named = try await find(id, now: now)
            for pattern in workloads
            where !named.incident.affected.contains(where: { GlobPattern(pattern).matches($0) }) {
                Console.printNote("evenkeel: warning: --workload \(pattern) matches no outage in this incident")
            }
            if hasChanges || withdraw {
                // The ID can come from a report on some workloads, where it names much less than the whole incident.
                if workloads.isEmpty, named.incident.id != id.description {
                    throw UserError(
                        "\(id) is part of incident \(named.incident.id); use that ID instead. If you copied the ID "
                            + "from a report filtered with --workload, pass the same filter here"
                    )
                }
                if named.isListedApart {
                    Console.printNote(
                        "evenkeel: warning: this note applies to a mix of workloads with and without an SLO; use --workload to limit it to specific workloads"
                    )
                }
                let path = HealthObservationDatabase.path(beside: try records.location.file())
                let file = try HealthObservationDatabase.open(path: path)
                try file.add(entry(on: named, now: now))
                try file.close()
                named = try await find(id, now: now)
            }
            Console.printResult(named.text)
        }
    }

    private var listHint: String {
        "list the IDs with `\((["evenkeel report --last 30d"] + records.location.arguments).joined(separator: " "))`"
    }

    private func entry(on named: NamedIncident, now: Instant) -> OutageNoteEntry {
        // A correction must come after what it corrects, also if the clock of another computer was ahead.
        let at = max(now, named.entries.last.map { $0.at + .milliseconds(1) } ?? now)
        var entry = OutageNoteEntry(
            id: UUID().uuidString.lowercased(),
            at: at,
            author: author ?? CurrentUser.name,
            on: named.time,
            workloads: workloads.isEmpty && !named.isPart ? nil : named.incident.affected
        )
        entry.cause = cause?.trimmingCharacters(in: .whitespaces)
        entry.action = action?.trimmingCharacters(in: .whitespaces)
        entry.ticket = ticket?.trimmingCharacters(in: .whitespaces)
        (entry.excluded, entry.withdraws) = (excluded, withdraw)
        return entry
    }

    /// Reads the days around the ID, and more until they hold the whole incident.
    private func find(_ id: IncidentID, now: Instant) async throws -> NamedIncident {
        let settings = try await records.location.settings()
        let series = try prometheus.historyReader(settings)
        let objectives = workloads.isEmpty ? try await records.location.objectives(of: settings) : []
        let loader = AvailabilityHistoryLoader(records.location, now: now, prometheus: series)
        let scope = ReportScope(workloads: workloads)
        var margin = Duration.seconds(86_400)
        while id.time.start < now {
            let time = TimeRange(from: id.time.start + (.zero - margin), to: id.time.end + margin)
            let period = ReportPeriod(time, name: id.description, zone: .gmt)
            let (history, _) = try await loader.loadHistory(run: nil, in: period, zone: .gmt, lookingBack: nil)
            guard let named = history.incident(id, about: scope, objectives: objectives) else { break }
            if time.start < named.extent.start, named.extent.end < time.end { return named }
            margin *= 8
        }
        let subject = workloads.isEmpty ? "no incident" : "no outage of \(workloads.joined(separator: ", "))"
        throw UserError("incident \(id) not found: \(subject) was recorded at that time; \(listHint)")
    }
}
