import Availability
import ClusterModel
import Foundation
import Reporting
import Rollout
import Storage
import TestSupport
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Checks outages that cross the boundary of a report period. A report reads only part of the records, but every report
/// must classify an outage the same way.
struct ReportPeriodBoundaryTests {
    private struct RunFixture {
        /// The times at which a pod of `shop/web` is evicted, in seconds.
        var evictions: [Int]
        /// The end time of the run, in seconds. Nil if its process died.
        var end: Int?
    }

    private static let web = SmallShopSnapshot.web
    private static let length = 30_000

    private static func at(_ second: Int) -> Instant { Instant(milliseconds: 1_790_000_000_000) + .seconds(second) }

    /// - Parameter healthy: pairs of a time in seconds and the number of healthy pods, out of three, from then on.
    private static func write(_ runs: [RunFixture], _ healthy: [(Int, Int)], to scratch: ScratchFolder) async throws {
        for (number, run) in runs.enumerated() {
            let begun = at((run.evictions.first ?? 0) - 10)
            let id = "r-\(number)"
            let journal = try await SmallShopSnapshot.record(id, at: begun, in: scratch)
            try await journal.record(.cordoned(node: "worker-1"), run: id, at: begun)
            for second in run.evictions {
                let pod = PodID(namespace: "shop", name: "web-5d8f7c9b4-x2vkq")
                let evicted = RunEvent.evictionAdmitted(node: "worker-1", pod: pod, uid: "\(second)")
                try await journal.record(evicted, run: id, at: at(second))
            }
            guard let end = run.end else { continue }
            try await journal.record(.uncordoned(node: "worker-1"), run: id, at: at(end))
            try await journal.record(.finished, run: id, at: at(end))
        }
        let seen = healthy.map { HealthObservation(at: at($0.0), subject: .workload(web), healthy: $0.1, wanted: 3) }
        let file = try HealthObservationDatabase.open(
            path: HealthObservationDatabase.path(beside: scratch.path("journal.sqlite"))
        )
        let span = try await file.beginSpan(Array(seen.prefix(1)), at: at(0))
        try await file.extendSpan(span, with: Array(seen.dropFirst()), until: at(length))
    }

    private static func figures(
        from start: Int,
        to end: Int,
        _ scratch: ScratchFolder
    ) async throws -> AvailabilityReport.AvailabilityStatistics {
        try await report(from: start, to: end, scratch).totals
    }

    private static func report(
        from start: Int,
        to end: Int,
        _ scratch: ScratchFolder
    ) async throws -> AvailabilityReport {
        let period = ReportPeriod(TimeRange(from: at(start), to: at(end)), name: "x", zone: .gmt)
        let source = AvailabilityHistoryLoader(JournalLocation(stateFolder: scratch.folder), now: at(length))
        let (ledger, _) = try await source.loadHistory(run: nil, in: period, zone: .gmt, lookingBack: nil)
        return ledger.report(on: period)
    }

    /// Records runs with their own health samples. Each run observes from its first sample until `end`.
    private static func write(
        lookingRuns runs: [(healthy: [(Int, Int)], end: Int)],
        to scratch: ScratchFolder
    ) async throws {
        for (number, run) in runs.enumerated() {
            let (id, start) = ("r-\(number)", run.healthy[0].0)
            let healthy = run.healthy.map { ($0 - start, $1) }
            let journal = try await SmallShopSnapshot.record(id, at: at(start), healthy: healthy, in: scratch)
            try await journal.record(.finished, run: id, at: at(run.end))
        }
    }

    @Test func `planned and unplanned downtime of two adjacent periods add up to that of the whole`() async throws {
        var planned = 0.0
        for seed in 0..<UInt64(TestThoroughness.cases(20, of: 300)) {
            var random = SplitMix(seed: seed)
            let runs = (0..<4).map { number in
                let start = number * 6000 + 100 + random.below(3000)
                let evictions = (0..<3).map { _ in start + random.below(2000) }.sorted()
                return RunFixture(
                    evictions: evictions,
                    end: random.below(4) == 0 ? nil : evictions[2] + random.below(600)
                )
            }
            // The health changes right after each eviction, and at random other times.
            let moments = Set(runs.flatMap(\.evictions).map { $0 + 1 } + (0..<60).map { _ in 1 + random.below(29_000) })
            let healthy = [(0, 3)] + moments.sorted().map { ($0, random.below(4)) }
            let edges = (0..<3).map { _ in random.below(Self.length) }.sorted()
            try await ScratchFolder.with { scratch in
                try await Self.write(runs, healthy, to: scratch)
                let first = try await Self.figures(from: edges[0], to: edges[1], scratch)
                let second = try await Self.figures(from: edges[1], to: edges[2], scratch)
                let whole = try await Self.figures(from: edges[0], to: edges[2], scratch)
                let parts = first.secondsDownPlanned + second.secondsDownPlanned
                #expect(abs(whole.secondsDownPlanned - parts) < 0.001, "seed \(seed)")
                let others = first.secondsDownUnplanned + second.secondsDownUnplanned
                #expect(abs(whole.secondsDownUnplanned - others) < 0.001, "seed \(seed)")
                planned += whole.secondsDownPlanned
            }
        }
        #expect(planned > 0, "nights without planned outages would prove nothing")
    }

    @Test
    func `an outage months after a run is unplanned, also if a pod was missing when the period began`() async throws {
        try await ScratchFolder.with { scratch in
            let run = RunFixture(evictions: [100], end: 140)
            try await Self.write([run], [(0, 3), (9000, 2), (11_000, 0), (12_000, 3)], to: scratch)
            let figures = try await Self.figures(from: 10_000, to: 20_000, scratch)
            #expect(figures.secondsDownUnplanned == 1000 && figures.secondsDownPlanned == 0)
        }
    }

    @Test func `a period that begins during a pod move uses the pod count from before the move`() async throws {
        try await ScratchFolder.with { scratch in
            let run = RunFixture(evictions: [3600], end: 3640)
            let healthy = [(0, 2), (3602, 0), (3900, 2), (4200, 0), (4260, 2)]
            try await Self.write([run], healthy, to: scratch)
            // The workload has recovered at second 3900, so the later outage is not caused by the run.
            let figures = try await Self.figures(from: 3660, to: 7200, scratch)
            #expect(figures.secondsDownPlanned == 240 && figures.secondsDownUnplanned == 60)
        }
    }

    @Test func `an outage that spans several runs has its full length, whichever run the period covers`() async throws {
        try await ScratchFolder.with { scratch in
            let runs = [
                (healthy: [(100, 3), (400, 0)], end: 1000), (healthy: [(8000, 0)], end: 8100),
                (healthy: [(20_000, 0), (20_060, 3)], end: 21_000),
            ]
            try await Self.write(lookingRuns: runs, to: scratch)
            let first = try await Self.report(from: 0, to: 5000, scratch)
            #expect(first.totals.secondsDown == 600 && first.totals.mttr == nil)
            #expect(first.workloads.flatMap(\.outages).map(\.over) == [true])
            let last = try await Self.report(from: 10_000, to: 25_000, scratch)
            #expect(last.totals.secondsDown == 60 && last.totals.mttr == 760)
        }
    }

    @Test func `an outage that a run saw begin is over if a later watch saw the workload up`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.write(lookingRuns: [([(100, 3), (400, 0)], 1000)], to: scratch)
            let file = try HealthObservationDatabase.open(
                path: HealthObservationDatabase.path(beside: scratch.path("journal.sqlite"))
            )
            let up = HealthObservation(at: Self.at(7000), subject: .workload(Self.web), healthy: 3, wanted: 3)
            let span = try await file.beginSpan([up], at: Self.at(7000))
            try await file.extendSpan(span, with: [], until: Self.at(8000))
            let report = try await Self.report(from: 0, to: 5000, scratch)
            #expect(report.workloads.flatMap(\.outages).map(\.over) == [true])
            #expect(report.totals.mttr == 600)
        }
    }
}
