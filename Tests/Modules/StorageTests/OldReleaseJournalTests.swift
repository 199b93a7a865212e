import Foundation
import Rollout
import TestSupport
import Testing

@testable import Storage

/// Records that released programs have left behind; see `Tests/Fixtures/Released`.
struct OldReleaseJournalTests {
    private let site = TemporaryStateFolder()
    static let folders = ["56e6140", "1260579e", "82bf5c7f", "c9510a55"].flatMap { release in
        ["finished", "killed-once-more", "paused"].map { "\(release)/\($0)" }
    }

    /// For an archive, a folder blocks SQLite's `-shm` file. This simulates a read-only location.
    @Test(arguments: folders, [true, false])
    func `the journal of an earlier release is read without being changed`(name: String, isArchive: Bool) async throws {
        let file = try copy(name)
        let files = FileManager.default
        if isArchive { try files.createDirectory(atPath: file + "-shm", withIntermediateDirectories: false) }
        let before = ["", "-wal"].map { files.contents(atPath: file + $0) ?? Data() }
        let journal = try SQLiteJournal.openForReading(path: file)
        let run = try #require(try await journal.lastRun())
        #expect(try await journal.events(of: run.id).count > 10)
        try journal.close()
        #expect(["", "-wal"].map { files.contents(atPath: file + $0) ?? Data() } == before)
    }

    @Test(arguments: folders) func `the journal of an earlier release can be continued`(name: String) async throws {
        let journal = try SQLiteJournal.open(path: copy(name))
        let run = try #require(try await journal.lastRun())
        let known = try await journal.events(of: run.id)
        try await journal.record(.resumed, run: run.id, at: known.last?.at ?? run.startedAt)
        #expect(try await journal.events(of: run.id).count == known.count + 1)
    }

    private func copy(_ name: String) throws -> String {
        try Project.copy("Tests/Fixtures/Released/\(name)", to: site.folder + "/state")
        return site.folder + "/state/journal.sqlite"
    }
}
