import FoundationEssentials
import GRDB
import Glibc
import Rollout
import Testing

@testable import Storage

struct JournalFileTests {
    private let site = TemporaryStateFolder()

    @Test func `a new folder and its files are accessible only to their owner`() async throws {
        let file = site.folder + "/a/b/state.db"
        let journal = try SQLiteJournal.open(path: file)
        try await journal.begin(JournalExamples.run)
        #expect(try permissions(site.folder + "/a/b") == 0o700)
        for suffix in ["", "-wal", "-shm"] { #expect(try permissions(file + suffix) == 0o600, "\(suffix)") }
    }

    @Test func `a folder is made private only if it has no other files; a world-writable one is rejected`() throws {
        chmod(site.folder, 0o755)
        _ = try site.open()
        #expect(try permissions(site.folder) == 0o700)
        try Data().write(to: URL(filePath: site.folder + "/notes.txt"))
        chmod(site.folder, 0o755)
        _ = try site.open()
        #expect(try permissions(site.folder) == 0o755)
        chmod(site.folder, 0o777)
        #expect(throws: HistoryDatabaseError.self) { try site.open() }
    }

    @Test func `the cluster identity file is made private, also if an earlier release wrote it`() throws {
        for _ in 0..<2 {
            try StateFolder.claim(site.file, for: "1234")
            #expect(try permissions(site.folder + "/cluster") == 0o600)
            chmod(site.folder + "/cluster", 0o644)
        }
    }

    @Test func `two readers see all events so far, cannot write, and do not block the writer`() async throws {
        let journal = try await site.begun()
        let readers = [try site.read(), try site.read()]
        await #expect(throws: HistoryDatabaseError.self) { try await readers[0].begin(JournalExamples.run("r-2")) }
        await #expect(throws: HistoryDatabaseError.self) {
            try await readers[0].recordSamples(JournalExamples.samples, run: "r-1")
        }
        for (count, event) in JournalExamples.events.enumerated() {
            try await journal.record(event)
            try await journal.recordSamples(JournalExamples.samples, run: "r-1")
            for reader in readers {
                #expect(try await reader.events().count == count + 1)
                #expect(try await reader.samples(of: "r-1").count == (count + 1) * JournalExamples.samples.count)
            }
        }
    }

    @Test func `a second connection sees all writes of a process that never closed the file`() async throws {
        let killed = try await site.begun([.cordoned(node: "w-1")])
        try await killed.intend(.cordon(node: "w-1"))
        try await killed.recordSamples(JournalExamples.samples, run: "r-1")
        let next = try site.open()
        #expect(try await next.runs() == [JournalExamples.run])
        #expect(try await next.intents(of: "r-1").count == 1)
        try await next.record(.resumed)
        #expect(try await next.events() == [.cordoned(node: "w-1"), .resumed])
        #expect(try await next.samples(of: "r-1") == JournalExamples.samples)
        #expect(try await killed.lastSequence(of: "r-1") == 3)
    }

    @Test func `the files on disk are complete both during a run and after closing`() async throws {
        let (journal, copy) = (try await site.begun(JournalExamples.events), TemporaryStateFolder())
        for end in ["", "-wal"] { try FileManager.default.copyItem(atPath: site.file + end, toPath: copy.file + end) }
        try journal.close()
        for open in [copy.read, copy.open, site.read, site.open] {
            let again = try open()
            #expect(try await again.runs() == [JournalExamples.run])
            #expect(try await again.events() == JournalExamples.events)
            try again.close()
        }
    }

    @Test func `events have their kind and node in columns`() async throws {
        let journal = try await site.begun(JournalExamples.events)
        let sql = """
            SELECT kind, node, (SELECT key FROM json_each(event)) AS key,
                   (SELECT json_extract(value, '$.node') FROM json_each(event)) AS named FROM events
            """
        let rows = try DatabaseQueue(path: site.file).read { try Row.fetchAll($0, sql: sql) }
        #expect(rows.count == JournalExamples.events.count && rows.count { $0["node"] as String? == "w-1" } == 21)
        for row in rows {
            #expect(row["kind"] as String == row["key"] as String)
            #expect(row["node"] as String? == row["named"] as String?)
        }
        try journal.close()
    }

    @Test func `events are synced to the disk before the call returns`() async throws {
        let journal = try await site.begun()
        for run in [nil, "r-1", "no such run"] {
            if let run { try? await journal.recordSamples(JournalExamples.samples, run: run) }
            let (mode, synchronous) = try await journal.database.writeWithoutTransaction { db in
                (try String.fetchOne(db, sql: "PRAGMA journal_mode"), try Int.fetchOne(db, sql: "PRAGMA synchronous"))
            }
            // The value 2 means `FULL`.
            #expect(mode == "wal" && synchronous == 2, "after samples for \(run ?? "nobody")")
        }
    }

    /// POSIX releases all locks of a process on a file when the process closes any descriptor of that file.
    @Test func `opening a database a second time keeps the lock of the existing writer`() async throws {
        func isLocked() throws -> Bool {
            try String(contentsOfFile: "/proc/locks", encoding: .utf8).contains(
                ":\(status(site.observationsFile).st_ino) "
            )
        }
        let watcher = try site.observations()
        _ = try await watcher.latest()
        #expect(try isLocked())
        try site.observations().close()
        #expect(try isLocked())
        try watcher.close()
        #expect(try !isLocked())
    }

    private func permissions(_ path: String) throws -> mode_t { try status(path).st_mode & 0o777 }

    private func status(_ path: String) throws -> stat {
        var status = stat()
        try #require(stat(path, &status) == 0, "\(path)")
        return status
    }
}
