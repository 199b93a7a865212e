import ClusterModel
import Rollout
import Storage
import Testing

struct JournalTests {
    private let site = TemporaryStateFolder()

    @Test func `every kind of event is read back unchanged, in the order of writing`() async throws {
        // Count the distinct cases: `stepFinished` and `sessionStarted` have two examples each.
        #expect(Set(JournalExamples.events.map { event in "\(event)".prefix { $0 != "(" } }).count == 36)
        let journal = try await site.begun()
        // The timestamps decrease, to show that entries are ordered by writing and not by time.
        let entries = JournalExamples.events.enumerated().map {
            TimestampedRunEvent(at: at(Int64(100 - $0)), event: $1)
        }
        for entry in entries { try await journal.record(entry.event, run: "r-1", at: entry.at) }
        #expect(try await journal.events(of: "r-1") == entries)
    }

    @Test func `every effect is read back unchanged, and shares its sequence numbers with the events`() async throws {
        let journal = try await site.begun([.cordoned(node: "w-1")])
        for effect in JournalExamples.effects { try await journal.intend(effect) }
        try await journal.record(.finished)
        let intents = try await journal.intents(of: "r-1")
        #expect(intents.map(\.effect) == JournalExamples.effects && intents.allSatisfy { $0.at == at(1) })
        #expect(intents.map(\.sequence) == Array(2...14))
        #expect(try await journal.lastSequence(of: "r-1") == 15)
    }

    @Test func `requests for evictions are read from the intents`() async throws {
        let journal = try await site.begun()
        let pod = PodID(namespace: "shop", name: "db-0")
        try await journal.intend(.cordon(node: "w-1"))
        try await journal.intend(.evict(node: "w-1", pod: pod, uid: "u-1"))
        try await journal.intend(.delete(node: "w-1", pod: pod, uid: "u-2", waiver: "w"))
        let requests = try await journal.evictionRequests(of: "r-1")
        #expect(requests == ["u-1", "u-2"].map { EvictionRequest(node: "w-1", pod: pod, uid: $0, at: at(1)) })
    }

    @Test func `samples are read back unchanged`() async throws {
        let journal = try await site.begun()
        for part in [0..<2, 2..<2, 2..<4] {
            try await journal.recordSamples(Array(JournalExamples.samples[part]), run: "r-1")
        }
        #expect(try await journal.samples(of: "r-1") == JournalExamples.samples)
    }

    /// A negative start simulates a clock that was ahead during the previous run.
    @Test(arguments: [60, -10_800])
    func `the run that began last is the first of the list, and has its own entries`(start: Int64) async throws {
        let (journal, later) = (try await site.begun(), JournalExamples.run("r-0", at: start))
        #expect(try await journal.lastRun() == JournalExamples.run)
        try await journal.begin(later)
        try await journal.record(.interrupted, run: "r-0", at: at(61))
        #expect(try await journal.runs() == [later, JournalExamples.run])
        #expect(try await [journal.lastRun(), journal.run("r-1")] == [later, JournalExamples.run])
        #expect(try await journal.events().isEmpty)
        #expect(try await [journal.lastSequence(of: "r-0"), journal.lastSequence(of: "r-1")] == [1, 0])
    }

    @Test func `beginning the same run twice is allowed, but a different run with that ID is rejected`() async throws {
        let journal = try await site.begun()
        try await journal.begin(JournalExamples.run)
        #expect(try await journal.runs().count == 1)
        var other = JournalExamples.run
        other.cluster = "customer-b"
        await #expect(throws: HistoryDatabaseError.runExists(file: site.file, run: "r-1")) {
            try await journal.begin(other)
        }
    }

    @Test func `nothing can be written for a run that has not begun`() async throws {
        let (journal, missing) = (try site.open(), HistoryDatabaseError.noSuchRun(file: site.file, run: "r-1"))
        await #expect(throws: missing) { try await journal.record(.finished) }
        await #expect(throws: missing) { try await journal.intend(.cordon(node: "w")) }
        await #expect(throws: missing) { try await journal.recordSamples(JournalExamples.samples, run: "r-1") }
        await #expect(throws: missing) { try await journal.run("r-1") }
        #expect(try await journal.events().isEmpty)
    }

    @Test func `an event is recorded even by a cancelled task`() async throws {
        let journal = try await site.begun()
        let task = Task {
            while !Task.isCancelled { await Task.yield() }
            try await journal.record(.drained(node: "w-1"))
        }
        task.cancel()
        try await task.value
        #expect(try await journal.events() == [.drained(node: "w-1")])
    }

    @Test func `concurrent entries get distinct sequence numbers`() async throws {
        let journal = try await site.begun()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for index in 0..<20 {
                group.addTask { try await journal.record(.cordoned(node: "w-\(index)")) }
                group.addTask { try await journal.intend(.cordon(node: "w-\(index)")) }
            }
            try await group.waitForAll()
        }
        #expect(try await journal.lastSequence(of: "r-1") == 40)
        #expect(Set(try await journal.events()).count == 20)
        #expect(Set(try await journal.intents(of: "r-1").map(\.sequence)).count == 20)
    }
}
