import Availability
import ClusterModel
import FoundationEssentials
import GRDB
import Rollout
import Support

extension HistoryImportExport {
    /// The reason why an exported history cannot be imported.
    package enum ImportError: Error, Hashable, Sendable, CustomStringConvertible {
        case noHistory
        case newer(version: Int)
        case badLine(Int)
        case truncated(after: Int)
        /// The journal and the export have different entries for this run. A merge needs to know which computer wrote
        /// each entry. Older exports lack this information.
        case cannotMerge(run: String)

        package var description: String {
            switch self {
            case .noHistory:
                "the first line is not a history export header; pass a file written by `evenkeel history export`"
            case .newer(let version):
                "the history was exported by a newer Evenkeel (version \(version)); upgrade Evenkeel to import it"
            case .badLine(let number):
                "cannot read line \(number), so nothing was imported; export or copy the history again, or import it "
                    + "with the Evenkeel version that exported it"
            case .cannotMerge(let run):
                "nothing was imported, because run \(run) differs from the local run with the same ID; if the export came from another Evenkeel version, export it again with this version"
            case .truncated(let number):
                "the history is truncated after line \(number), so nothing was imported; export or copy it again"
            }
        }
    }

    /// Imports an exported history into the journal and the health database. Existing data is kept.
    ///
    /// First reads all lines, and passes the cluster's identity to `check`. Then writes each database in one
    /// transaction.
    package static func `import`(
        _ lines: some Sequence<String>,
        journal: @autoclosure () throws -> SQLiteJournal,
        drains: @autoclosure () throws -> SQLiteJournal,
        observations: @autoclosure () throws -> HealthObservationDatabase,
        check: (String?) throws -> Void = { _ in }
    ) async throws -> Counts {
        var reader = ExportedHistoryParser()
        for line in lines where !line.isEmpty { try reader.parse(line) }
        try reader.finish()
        let history = reader
        try check(history.cluster)
        try await journal().write { db in try RunImporter(history.journal).store(db) }
        if let lines = history.drains { try await drains().write { db in try RunImporter(lines).store(db) } }
        try await observations().write { db in
            try store(history, observationsIn: db)
            try store(history, probesIn: db)
            try store(history, causesIn: db)
            try store(history, notesIn: db)
        }
        return history.counts
    }

    private static func store(_ history: ExportedHistoryParser, observationsIn db: Database) throws {
        let merger = ImportedHealthHistoryMerger(
            existing: try HealthObservationDatabase.observedPeriods(db),
            imported: history.spans.map {
                TimeRange(from: Instant(milliseconds: $0.at ?? 0), to: Instant(milliseconds: $0.ended ?? 0))
            }
        )
        for span in history.spans {
            let times: StatementArguments = [span.at, span.ended]
            try db.execute(sql: "UPDATE spans SET ended = max(ended, ?2) WHERE started = ?1", arguments: times)
            if db.changesCount == 0 {
                try db.execute(sql: "INSERT INTO spans (started, ended) VALUES (?, ?)", arguments: times)
            }
        }
        var others = Set(try Int64.fetchAll(db, sql: "SELECT id FROM subjects"))
        for subject in history.subjects {
            try db.execute(
                sql: "INSERT INTO subjects (kind, name, zone) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                arguments: [subject.line.kind, subject.line.name, subject.line.node]
            )
            let name: StatementArguments = [subject.line.kind, subject.line.name]
            let sql = "SELECT id FROM subjects WHERE kind = ? AND name = ?"
            guard let id = try Int64.fetchOne(db, sql: sql, arguments: name) else { continue }
            for workload in (subject.line.workloads ?? "").split(separator: ",") {
                try db.execute(
                    sql: "INSERT OR IGNORE INTO selections VALUES (?, ?)",
                    arguments: [id, String(workload)]
                )
            }
            try store(subject.observations, of: id, merger, db)
            others.remove(id)
        }
        for id in others.sorted() { try store([], of: id, merger, db) }
    }

    private static func store(
        _ imported: [ExportedHistoryLine],
        of id: Int64,
        _ merger: ImportedHealthHistoryMerger,
        _ db: Database
    ) throws {
        let steps = imported.compactMap { line -> HealthTimeline.DataPoint? in
            guard let at = line.at, let healthy = line.healthy, let wanted = line.wanted else { return nil }
            return HealthTimeline.DataPoint(at: Instant(milliseconds: at), healthy: healthy, wanted: wanted)
        }
        let existing = merger.needsNoExtraRows ? [] : try HealthObservationDatabase.healthChanges(of: id, db)
        let more = merger.extraRows(existing: HealthTimeline(existing), imported: HealthTimeline(steps))
        let insertion = try db.cachedStatement(sql: "INSERT OR IGNORE INTO observations VALUES (?, ?, ?, ?)")
        for step in steps + more {
            try insertion.execute(arguments: [id, step.at.milliseconds, step.healthy, step.wanted])
        }
    }
}

extension HistoryImportExport {
    /// One line of an export, of any type.
    struct ExportedHistoryLine: Decodable, Sendable {
        var type: String
        var version: Int?
        var run, by, cluster, plan, kind, name, node, workloads, body, term, from: String?
        var id: String?
        var at, ended, sequence, interval: Int64?
        var healthy, wanted, missed: Int?
        var observed: Int?
    }

    /// The lines of one journal: that of the runs, or that of the manual drains.
    struct ExportedJournal: Sendable {
        var records: [ExportedHistoryLine] = []
        var runs: [ExportedHistoryLine] = []
        var entries: [ExportedHistoryLine] = []
        var samples: [ExportedHistoryLine] = []
    }

    /// Parses the lines of an export, and groups them by type.
    struct ExportedHistoryParser: Sendable {
        private var hasHeader = false
        private var hasEnd = false
        /// The cluster's identity. Nil if the export does not have it.
        private(set) var cluster: String?
        /// The journal of runs, and then that of manual drains if the export has one. New lines belong to the last.
        private var journals = [ExportedJournal()]
        private var current: Int { journals.count - 1 }
        var journal: ExportedJournal { journals[0] }
        var drains: ExportedJournal? { journals.dropFirst().first }
        private(set) var spans: [ExportedHistoryLine] = []
        private(set) var subjects: [(line: ExportedHistoryLine, observations: [ExportedHistoryLine])] = []
        private(set) var probes:
            [(line: ExportedHistoryLine, spans: [ExportedHistoryLine], looks: [ExportedHistoryLine])] = []
        private(set) var labels: [ExportedHistoryLine] = []
        private(set) var causes: [ExportedHistoryLine] = []
        private(set) var notes: [OutageNoteEntry] = []
        private(set) var facts: [ExportedHistoryLine] = []
        private(set) var objectives: ExportedHistoryLine?
        private(set) var counts = Counts()
        private var number = 0

        mutating func parse(_ text: String) throws {
            number += 1
            guard let line = tryOrLog({ try JSONDecoder().decode(ExportedHistoryLine.self, from: Data(text.utf8)) })
            else {
                throw hasHeader ? ImportError.badLine(number) : ImportError.noHistory
            }
            guard hasHeader else { return try begin(line) }
            try sort(line)
        }

        func finish() throws {
            guard hasHeader else { throw ImportError.noHistory }
            guard hasEnd else { throw ImportError.truncated(after: number) }
        }

        private mutating func begin(_ line: ExportedHistoryLine) throws {
            guard line.type == "evenkeel-history", let version = line.version else { throw ImportError.noHistory }
            guard version <= HistoryImportExport.version else { throw ImportError.newer(version: version) }
            hasHeader = true
            cluster = line.cluster
            // Exports before version 3 have no line that marks the end, so do not require one.
            hasEnd = version < 3
        }

        private mutating func sort(_ line: ExportedHistoryLine) throws {
            switch line.type {
            case "record" where line.id != nil && line.sequence != nil: journals[current].records.append(line)
            case "run" where line.id != nil && line.plan != nil:
                if !journals[current].runs.contains(where: { $0.id == line.id }) {
                    if current == 0 { counts.runs += 1 } else { counts.drains += 1 }
                }
                journals[current].runs.append(line)
            case "drains" where current == 0: journals.append(ExportedJournal())
            case "event" where line.sequence != nil && canDecode(StoredRunEvent.self, line),
                "intent" where line.sequence != nil && canDecode(RunEffect.self, line):
                journals[current].entries.append(line)
                counts.entries += 1
            case "sample" where line.run != nil:
                journals[current].samples.append(line)
                counts.samples += 1
            case "span" where line.ended != nil: spans.append(line)
            case "subject" where line.kind != nil: subjects.append((line, []))
            case "observation" where !subjects.isEmpty && line.at != nil:
                subjects[subjects.count - 1].observations.append(line)
                counts.observations += 1
            case "probe" where line.workloads != nil && line.interval != nil: probes.append((line, [], []))
            case "probed" where !probes.isEmpty && line.ended != nil: probes[probes.count - 1].spans.append(line)
            case "looks" where !probes.isEmpty && line.body != nil: probes[probes.count - 1].looks.append(line)
            case "promises" where line.at != nil && line.body != nil: objectives = line
            case "labels" where line.name != nil && line.body != nil: labels.append(line)
            case "cause" where line.at != nil && line.name != nil && line.kind != nil: causes.append(line)
            case "fact" where line.name != nil && line.body != nil: facts.append(line)
            case "note":
                guard let note = OutageNoteEntry(json: line.body ?? "") else { throw ImportError.badLine(number) }
                notes.append(note)
                counts.notes += 1
            case "end": hasEnd = true
            default: throw ImportError.badLine(number)
            }
        }

        /// True if the line's body can be decoded. Checked first, because one bad entry would make the whole journal
        /// unreadable.
        private func canDecode<Value: Decodable>(_ type: Value.Type, _ line: ExportedHistoryLine) -> Bool {
            tryOrLog { try JSONDecoder().decode(type, from: Data((line.body ?? "").utf8)) } != nil
        }
    }
}
