import ClusterModel
import Foundation
import GRDB
import Rollout
import Testing

@testable import Storage

/// Tests disk failures and file corruption, with real SQLite files.
struct JournalDiskFailureTests {
    private let site = TemporaryStateFolder()

    /// Writes a journal with every kind of event, and closes it.
    private func fill() async throws { try await site.begun(JournalExamples.events).close() }

    @Test func `a full disk gives a one-line error, and all acknowledged events are kept`() async throws {
        let journal = try await site.begun()
        try await journal.database.writeWithoutTransaction { db in
            let pages = try Int.fetchOne(db, sql: "PRAGMA page_count") ?? 0
            try db.execute(sql: "PRAGMA max_page_count = \(pages + 3)")
        }
        var acknowledged: [RunEvent] = []
        let error = await #expect(throws: HistoryDatabaseError.self) {
            for number in 0..<1000 {
                let event = RunEvent.halted(
                    reason: LocalizableMessage(String(repeating: "x", count: 200) + "\(number)")
                )
                try await journal.record(event)
                acknowledged.append(event)
            }
        }
        #expect(acknowledged.count > 3)
        let text = try #require(error?.description)
        #expect(text.contains("full") && text.contains("check the free disk space") && !text.contains("\n"), "\(text)")
        let next = try site.open()
        #expect(try await next.events() == acknowledged)
        try await next.record(.resumed)
    }

    @Test func `a disk that became read-only gives a clear error`() async throws {
        let journal = try await site.begun()
        try await journal.database.writeWithoutTransaction { try $0.execute(sql: "PRAGMA query_only = 1") }
        let error = await #expect(throws: HistoryDatabaseError.self) { try await journal.record(.resumed) }
        #expect(error?.description.contains("readonly") == true)
        #expect(try await journal.events().isEmpty)
    }

    @Test(arguments: [
        "UPDATE events SET event = replace(event, 'w-1', 'w-3')", "UPDATE events SET at = at + 1",
        "UPDATE events SET sequence = sequence + 1000", "DELETE FROM events",
    ])
    func `a missing or modified entry is detected`(change: String) async throws {
        try await fill()
        try site.execute(change + " WHERE kind = 'drained'")
        for journal in [try site.read(), try site.open()] {
            let error = try await #require(throws: HistoryDatabaseError.self) { try await journal.events() }
            if case .checksumMismatch(site.file, "r-1", _) = error {} else { Issue.record(error) }
        }
    }

    @Test func `the error for an unknown kind of entry names its position`() async throws {
        let journal = try await site.begun([.finished])
        try site.execute(#"UPDATE events SET event = '{"paused":{}}', seal = NULL"#)
        let error = HistoryDatabaseError.unreadable(file: site.file, run: "r-1", sequence: 1)
        await #expect(throws: error) { try await journal.events() }
    }

    /// Flips single bits at about 150 offsets. Each file must be rejected with a one-line error, or be read correctly.
    @Test func `a flipped bit is noticed, or does no harm`() async throws {
        try await fill()
        let intact = try Data(contentsOf: URL(filePath: site.file))
        var refused = 0
        for offset in stride(from: 3, to: intact.count, by: max(1, intact.count / 150)) {
            try site.damage { bytes in
                bytes = intact
                bytes[offset] ^= 1 << UInt8(offset % 8)
            }
            do {
                let journal = try site.open()
                if try await journal.runs().map(\.id) == ["r-1"] {
                    let events = try await journal.events()
                    #expect(events == JournalExamples.events, "byte \(offset)")
                }
                try journal.close()
            } catch let error as HistoryDatabaseError {
                refused += 1
                #expect(!error.description.contains("\n"))
            }
        }
        #expect(refused > 5)
    }

    @Test func `damaged pages are noticed when they are read`() async throws {
        try await fill()
        try site.damage { bytes in for index in 4096..<bytes.count { bytes[index] = 0xA5 } }
        #expect(throws: HistoryDatabaseError.damaged(file: site.file)) { try site.read() }
    }

    @Test func `a truncated file is rejected`() async throws {
        try await fill()
        let intact = try Data(contentsOf: URL(filePath: site.file))
        for length in [100, 4096, 8192, 20_000] {
            try site.damage { $0 = intact.prefix(length) }
            #expect(throws: HistoryDatabaseError.self, "\(length) bytes") { try site.open() }
        }
    }

    @Test func `a file with the first schema can be read and continued`() async throws {
        try await fill()
        try site.execute("ALTER TABLE events DROP COLUMN seal; DELETE FROM grdb_migrations WHERE identifier LIKE '2 %'")
        let journal = try site.open()
        #expect(try await journal.events() == JournalExamples.events)
        try await journal.record(.resumed)
        #expect(try await journal.events() == JournalExamples.events + [.resumed])
    }
}
