import BackendAPI
import ClusterModel
import Execution
import Rollout
import Synchronization
import TestSupport
import Testing

/// Machine A crashes and loses its disk. Machine B continues from the state in the cluster. Then A comes back.
struct RunTakeoverTests {
    /// - Parameter copyFails: the seconds in which the shared run state cannot be written.
    private func makeSimulation(copyFails: ClosedRange<Int>? = nil) -> RunSimulation {
        var voyage = RunSimulation(seed: 3, workers: 3, apps: 3, waveSize: 2)
        voyage.storesStateInCluster = true
        voyage.change { $0.faults.copyFails = copyFails.map(RunSimulation.seconds) }
        return voyage
    }

    /// Runs a process on A, and returns the case name of the error that ends it.
    private func end(
        of voyage: RunSimulation,
        meddling: @escaping (inout SimulatedWorld, Instant) -> Void = { _, _ in }
    ) -> String? {
        let error = #expect(throws: FatalRunError.self) { try voyage.runProcess(meddling: meddling) }
        return error.flatMap { Mirror(reflecting: $0).children.first?.label }
    }

    /// Restarts A with this disk, and expects that it stops for one of these reasons before any write.
    private func expectStop(
        of voyage: RunSimulation,
        with disk: [JournalLine],
        by reasons: [String?],
        _ comment: Comment
    ) {
        voyage.change { $0.journal = disk }
        let (before, reason, after) = (voyage.state, end(of: voyage), voyage.state)
        #expect(reasons.contains(reason), comment)
        #expect(after.journal.count == disk.count, comment)
        #expect(after.evictions == before.evictions && after.stored == before.stored, comment)
        #expect(after.hosts.mapValues(\.boot) == before.hosts.mapValues(\.boot) && after.nodes == before.nodes, comment)
    }

    @Test func `after any crash of A, either B finishes the run, or A does even if its clock went back`() throws {
        var taken = 0
        for crashPoint in TestThoroughness.instants(to: try makeSimulation().finish("no death").crashPoints, by: 9) {
            let (own, lost) = (try makeSimulation().crash(at: crashPoint), try makeSimulation().crash(at: crashPoint))
            if crashPoint % 2 == 0 { own.setClock(by: .seconds(-3600)) }
            try own.finish("A after a death at \(crashPoint)")
            guard try lost.fetchJournal() else { continue }
            try lost.finish("B after a death at \(crashPoint)", holder: "b", takesOver: true)
            taken += 1
        }
        #expect(taken > TestThoroughness.cases(20, of: 200))
    }

    @Test(arguments: [60, 90, 120, 150])
    func `A comes back and stops before any write, both during B's run and after it`(crashPoint: Int) throws {
        let voyage = try makeSimulation().crash(at: crashPoint)
        let disk = voyage.state.journal
        #expect(try voyage.fetchJournal())
        // B takes over, and crashes during the run.
        #expect(try voyage.runProcess(dyingAt: voyage.crashPoints + 60, holder: "b", takesOver: true) == nil)
        let diskOfB = voyage.state.journal
        expectStop(of: voyage, with: disk, by: ["leaseHeld", "takenOver"], "while B is at work")
        voyage.change { $0.journal = diskOfB }
        #expect(try voyage.runProcess(holder: "b") == .finished)
        expectStop(of: voyage, with: disk, by: ["leaseHeld", "takenOver"], "after B's end")
        voyage.expectDoneOnce("after B's end")
    }

    @Test(arguments: [60, 90, 120])
    func `a moved state folder resumes at its new path, and a copy at the old path does not`(crashPoint: Int) throws {
        let voyage = makeSimulation()
        voyage.change { $0.term = "record/1" }
        /// Crashes a process, lets its Lease expire, and returns its journal.
        func disk(of holder: String, dyingAt crashPoint: Int) throws -> [JournalLine] {
            #expect(try voyage.runProcess(dyingAt: crashPoint, holder: holder) == nil)
            voyage.setClock(by: .seconds(60))
            voyage.change { $0.lease = nil }
            return voyage.state.journal
        }
        let old = try disk(of: "a", dyingAt: crashPoint)
        let moved = try disk(of: "moved", dyingAt: voyage.crashPoints + 60)
        expectStop(of: voyage, with: old, by: ["journalTruncated"], "at the old place")
        voyage.change { $0.journal = moved }
        try voyage.finish(holder: "moved")
    }

    @Test(arguments: [90, 105, 120, 150])
    func `a truncated journal changes nothing, and the run continues from the state in the cluster`(
        crashPoint: Int
    ) throws {
        let voyage = try makeSimulation().crash(at: crashPoint)
        let disk = voyage.state.journal
        expectStop(of: voyage, with: Array(disk.dropLast(disk.count / 2)), by: ["journalTruncated"], "after a cut")
        #expect(try voyage.fetchJournal())
        try voyage.finish(holder: "b", takesOver: true)
    }

    /// The case "a" is a cloned machine, which has the same name.
    @Test(arguments: ["b", "a"])
    func `a machine that missed a takeover stops at its next write of the shared state`(other: String) throws {
        let reason = end(of: try makeSimulation().crash(at: 100)) { state, now in
            if now > RunSimulation.start + .seconds(20) {
                state.overwriteCopy { ($0.holder, $0.savedAt) = (other, now) }
            }
        }
        #expect(reason == "takenOver")
    }

    @Test func `a takeover is detected even while the shared state cannot be written`() {
        let reason = end(of: makeSimulation(copyFails: 5...86_400)) { state, _ in
            if !state.failedCopies.isEmpty { state.overwriteCopy { $0.holder = "b" } }
        }
        #expect(reason == "takenOver")
    }

    @Test func `a run's own write that succeeds after a timeout is not mistaken for a takeover`() throws {
        let voyage = makeSimulation()
        voyage.change { $0.unansweredWrite = 5 }
        let last = try voyage.finish().sharedRunState
        #expect(last?.holder == "a" && last?.isOver == true, "the copy holds the run to its end")
    }

    @Test func `deleted shared state is written again, and the run continues`() throws {
        let voyage = makeSimulation()
        var isDeleted = false
        let end = try voyage.runProcess(meddling: { state, now in
            if now > RunSimulation.start + .seconds(20), !isDeleted, state.stored != nil {
                (state.stored, isDeleted) = (nil, true)
            }
        })
        #expect(end == .finished && isDeleted && voyage.state.stored != nil)
        voyage.expectDoneOnce("its copy was deleted")
    }

    @Test func `a failing state write is retried every minute and at the end, and is reported once`() throws {
        let voyage = makeSimulation(copyFails: 5...86_400)
        let notices = Mutex<[String]>([])
        let end = try voyage.runProcess { if case .notice(let text) = $0 { notices.withLock { $0.append(text) } } }
        #expect(end == .finished)
        voyage.expectDoneOnce("its copy could not be written")
        let tries = voyage.state.failedCopies
        let pauses = zip(tries, tries.dropFirst()).map { $1.since($0) }
        #expect(tries.count > 1 && pauses.dropLast().allSatisfy { $0 >= .seconds(60) }, "\(pauses)")
        #expect(notices.withLock { $0.count { $0.contains("failed calling webhook") } } == 1)
    }

    @Test func `once writes work again, the shared state records the end of the run`() throws {
        let voyage = try makeSimulation(copyFails: 5...40).finish()
        #expect(try !voyage.state.failedCopies.isEmpty && voyage.sharedRunState?.isOver == true)
    }

    @Test func `a machine that lost its run knows the new holder`() throws {
        func successor(lockedBy user: String?, keptBy keeper: String?) throws -> String? {
            let lock = user.map {
                ClusterRunLock(holder: $0, acquired: nil, renewed: nil, expires: nil, isExpired: false)
            }
            let copy = keeper.map {
                RunStateStoredInCluster(run: .first, holder: $0, user: "kim@b", savedAt: RunSimulation.start)
            }
            let stored = try copy.map { StoredRunState(text: try $0.text(), version: "7") }
            return RunTakeover.newHolder(in: "run-1", after: "run-1 ops@a 0a", lock: lock, stored: stored)
        }
        #expect(try successor(lockedBy: "run-1 kim@b 0b", keptBy: "run-1 ops@a 0a") == "kim@b")
        #expect(try successor(lockedBy: nil, keptBy: "run-1 kim@b 0b") == "kim@b", "it has come to its halt there")
        #expect(try successor(lockedBy: "run-2 kim@b 0b", keptBy: "run-1 ops@a 0a") == nil, "that is another run")
        #expect(try successor(lockedBy: nil, keptBy: nil) == nil)
    }
}

extension SimulatedWorld {
    /// Overwrites the shared run state once, as another machine would.
    fileprivate mutating func overwriteCopy(_ change: (inout RunStateStoredInCluster) -> Void) {
        guard let old = stored, old.version != "b", var copy = try? RunStateStoredInCluster(text: old.text) else {
            return
        }
        change(&copy)
        if let text = try? copy.text() { stored = StoredRunState(text: text, version: "b") }
    }
}
