import ClusterModel
import Foundation
import Rollout
import Testing

@testable import Storage

/// Tests journals on a small separate file system that other files fill up. Mounting needs root.
@Suite(.enabled(if: geteuid() == 0, "they need root")) struct DiskReserveTests {
    private let site = TemporaryStateFolder()

    @Test func `on a full disk, the last events of a run still fit, and the journal reports low space`() async throws {
        try await withFullDisk { journal in
            for number in 1...500 { try await journal.record(.halted(reason: "\(number)")) }
            #expect(journal.isLowOnSpace)
            try journal.close()
            #expect(try await site.open().events().count == 500)
        }
    }

    @Test func `the reserve is recreated once there is free space`() async throws {
        try await withFullDisk { journal in
            for _ in 1...50 { try await journal.record(.resumed) }
            #expect(journal.isLowOnSpace)
            try FileManager.default.removeItem(atPath: site.folder + "/others")
            try await journal.record(.resumed)
            #expect(!journal.isLowOnSpace)
        }
    }

    @Test func `a journal opens on a disk that has filled up meanwhile`() async throws {
        try await withFullDisk(closesBefore: true) { _ in
            let next = try site.open()
            try await next.record(.resumed)
            #expect(try await next.events() == [.resumed])
            #expect(next.isLowOnSpace)
        }
    }

    /// Starts a run, then fills the disk with an unrelated file.
    private func withFullDisk(closesBefore: Bool = false, _ body: (SQLiteJournal) async throws -> Void) async throws {
        // Root in a container may not be allowed to mount. In that case, the test is skipped.
        guard try run("/bin/mount", ["-t", "tmpfs", "-o", "size=4m", "tmpfs", site.folder]) else { return }
        defer { #expect((try? run("/bin/umount", ["-l", site.folder])) == true) }
        let journal = try await site.begun()
        #expect(!journal.isLowOnSpace)
        if closesBefore { try journal.close() }
        try Data().write(to: URL(filePath: site.folder + "/others"))
        let file = try #require(FileHandle(forWritingAtPath: site.folder + "/others"))
        while (try? file.write(contentsOf: Data(repeating: 1, count: 4096))) != nil {}
        try file.close()
        try await body(journal)
    }

    private func run(_ program: String, _ arguments: [String]) throws -> Bool {
        let process = try Process.run(URL(filePath: program), arguments: arguments)
        process.waitUntilExit()
        return process.terminationStatus == 0
    }
}
