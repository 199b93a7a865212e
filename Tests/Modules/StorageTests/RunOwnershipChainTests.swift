import ClusterModel
import Foundation
import Rollout
import Storage
import TestSupport
import Testing

/// Tests runs that several machines own one after another, and the exchange of their histories.
struct RunOwnershipChainTests {
    private let first = TemporaryStateFolder()
    private let second = TemporaryStateFolder()
    private let third = TemporaryStateFolder()

    /// The first machine learns the end of the run from the cluster. That history has no health samples.
    @Test func `the first machine keeps its health samples when another machine finishes the run`() async throws {
        try await first.work([1])
        let (journal, story) = (try first.open(), [entry(1), entry(2)])
        try await journal.recordSamples(JournalExamples.samples, run: "r-1")
        try await journal.recordRemoteEnd(JournalExamples.run, events: story, of: "other/1", until: at(2))
        #expect(try await journal.fullHistory(of: "r-1") == story)
        #expect(try await journal.samples(of: "r-1") == JournalExamples.samples)
    }

    @Test func `an imported history completes a run that was taken over, and damages no history`() async throws {
        try await first.work([1, 2, 3, 4, 5])
        // Entry 5 never reached the cluster, and the cluster keeps only a shortened history.
        try await second.takeOver(from: first, story: [4])
        try await second.work([6, 7])
        #expect(try await second.story() == [4, 6, 7])
        for (site, other) in [(second, first), (first, second), (third, second)] { try await site.take(from: other) }
        for site in [first, second, third] { #expect(try await site.story() == [1, 2, 3, 4, 6, 7]) }
        // The new holder continues from its own events, not from imported ones.
        #expect(try await second.open().events(of: "r-1") == [4, 6, 7].map(entry))
    }

    @Test func `a run that is taken back into the same folder keeps both ownerships of that machine`() async throws {
        try await first.work([1])
        try await second.takeOver(from: first, story: [1])
        try await second.work([2])
        try await first.takeOver(from: second, story: [2])
        try await first.work([3])
        #expect(try await first.story() == [2, 3])
        try await first.take(from: second)
        #expect(try await first.story() == [1, 2, 3])
        #expect(try await first.open().runs() == [JournalExamples.run])
    }

    @Test func `an imported run is never the run to resume, even if it is newer`() async throws {
        let newer = JournalExamples.run("r-2", at: 3600)
        try await first.work([])
        try await second.open().begin(newer)
        for site in [first, third] { try await site.take(from: second) }
        let (own, empty) = (try first.open(), try third.open())
        #expect(try await [own.lastRun(), empty.lastRun()] == [JournalExamples.run, nil])
        #expect(try await [own.runs(), empty.runs()] == [[JournalExamples.run, newer], [newer]])
        #expect(try await empty.ownershipID(of: "r-2") == nil)
        // After the takeover, the run belongs to this machine.
        try await own.takeOver(newer, events: [entry(1)], from: nil, until: at(1))
        #expect(try await own.lastRun() == newer)
    }

    @Test func `a deleted run is detected as missing`() async throws {
        let journal = try first.open()
        for id in ["r-1", "r-2", "r-3"] {
            try await journal.begin(JournalExamples.run(id))
            try await journal.record(.finished, run: id, at: at(1))
        }
        #expect(try await journal.deletedRunCount() == 0)
        try journal.close()
        try first.execute("DELETE FROM events WHERE run = 'r-2'; DELETE FROM runs WHERE id = 'r-2';")
        try await second.take(from: first)
        for site in [first, second] { #expect(try await site.open().deletedRunCount() == 1) }
    }

    /// A run moves between three machines, and histories are imported in random order. A fourth folder only imports.
    @Test(arguments: 0..<UInt64(TestThoroughness.cases(3, of: 60)))
    func `histories that are imported in any order give the same result`(seed: UInt64) async throws {
        var random = SplitMix(seed: seed)
        let sites = [first, second, third, TemporaryStateFolder()]
        var (holder, clock, expected) = (0, 1, [Int]())
        func work() async throws {
            let entries = (0..<1 + random.below(4)).map { clock + $0 }
            clock += entries.count
            expected += entries
            try await sites[holder].work(entries)
        }
        try await work()
        for _ in 0..<8 {
            switch random.below(3) {
            case 0: try await work()
            case 1:
                // The last entries of a crashed machine may never reach the cluster.
                expected = Array(expected.prefix(max(1, expected.count - random.below(2))))
                let last = sites[holder]
                holder = (holder + 1 + random.below(2)) % 3
                try await sites[holder].takeOver(from: last, story: expected.suffix(2))
                try await work()
            default:
                let (from, to) = (random.below(3), random.below(4))
                try await sites[to].take(from: sites[from])
            }
        }
        for from in sites + sites { for to in sites where to !== from { try await to.take(from: from) } }
        for site in sites { #expect(try await site.story() == expected) }
    }
}

private func entry(_ number: Int) -> TimestampedRunEvent {
    TimestampedRunEvent(at: at(Int64(number)), event: .nodeStartsPaused(reason: "\(number)"))
}

/// Helpers in which a number identifies each entry.
extension TemporaryStateFolder {
    /// Records these entries. Starts the run first if needed.
    fileprivate func work(_ numbers: [Int]) async throws {
        let journal = try open()
        if try await journal.lastRun() == nil { try await journal.begin(JournalExamples.run) }
        for entry in numbers.map(entry) { try await journal.record(entry.event, run: "r-1", at: entry.at) }
        try journal.close()
    }

    /// - Parameter story: the entries of the run that are stored in the cluster.
    fileprivate func takeOver(from other: TemporaryStateFolder, story: [Int]) async throws {
        let (term, end) = (try await other.open().ownershipID(of: "r-1"), entry(story[story.count - 1]).at)
        try await open().takeOver(JournalExamples.run, events: story.map(entry), from: term, until: end)
    }

    /// Imports the history of the other machine, if it has one.
    fileprivate func take(from other: TemporaryStateFolder) async throws {
        guard FileManager.default.fileExists(atPath: other.file) else { return }
        try await importHistory(export(other.open(), nil).0)
    }

    fileprivate func story() async throws -> [Int] {
        try await read().events().compactMap {
            if case .nodeStartsPaused(let reason) = $0 { Int("\(reason)") } else { nil }
        }
    }
}
