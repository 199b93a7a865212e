import Availability
import ClusterModel
import Foundation
import Reporting
import Rollout
import Storage
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// A report reads only the runs that can change it. The report is on the days 100 to 130.
struct RecordedRunSelectionTests {
    private static func at(_ day: Int) -> Instant { Instant(milliseconds: 1_700_000_000_000) + .seconds(day * 86_400) }
    private static let month = TimeRange(from: at(100), to: at(130))

    /// Records a run that cordons worker-1 for a minute, or leaves it cordoned.
    private static func record(on day: Int, uncordons: Bool = true, in scratch: ScratchFolder) async throws {
        let id = "r-\(day)"
        let journal = try await SmallShopSnapshot.record(id, at: at(day), in: scratch)
        let end = at(day) + .seconds(60)
        try await journal.record(.cordoned(node: "worker-1"), run: id, at: at(day))
        if uncordons { try await journal.record(.uncordoned(node: "worker-1"), run: id, at: end) }
        try await journal.record(.finished, run: id, at: end)
    }

    private static func runsRead(_ scratch: ScratchFolder) async throws -> [String] {
        var selection = try await RecordedRunSelection(beside: scratch.path("journal.sqlite"), now: at(300))
        return try await selection.entries(for: month).map(\.run.id).sorted()
    }

    private static func secondsOutOfService(_ scratch: ScratchFolder) async throws -> Double? {
        let period = ReportPeriod(month, name: "month", zone: .gmt)
        let loader = AvailabilityHistoryLoader(JournalLocation(stateFolder: scratch.folder), now: at(300))
        let (history, _) = try await loader.loadHistory(run: nil, in: period, zone: .gmt, lookingBack: nil)
        return history.report(on: period).nodes.first { $0.node == "worker-1" }?.secondsOutOfService
    }

    @Test func `only the runs of the period are read`() async throws {
        try await ScratchFolder.with { scratch in
            for day in [-3000, 10, 99, 101, 129, 131] { try await Self.record(on: day, in: scratch) }
            #expect(try await Self.runsRead(scratch) == ["r-101", "r-129"])
        }
    }

    @Test func `an earlier run that left a node cordoned is read until a later run has cordoned it`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.record(on: 10, uncordons: false, in: scratch)
            #expect(try await Self.secondsOutOfService(scratch) == 2_592_000)
            try await Self.record(on: 20, in: scratch)
            #expect(try await Self.runsRead(scratch) == [])
        }
    }

    @Test func `a run after the period shows that a cordon has ended, without being read`() async throws {
        try await ScratchFolder.with { scratch in
            try await Self.record(on: 110, uncordons: false, in: scratch)
            try await Self.record(on: 200, in: scratch)
            #expect(try await Self.runsRead(scratch) == ["r-110"])
            #expect(try await Self.secondsOutOfService(scratch) == 60)
        }
    }

    @Test func `a workload that was deleted years ago is not read`() async throws {
        try await ScratchFolder.with { scratch in
            let (old, web) = (WorkloadID(kind: "Deployment", namespace: "shop", name: "old"), SmallShopSnapshot.web)
            let file = try HealthObservationDatabase.open(path: scratch.path("observations.sqlite"))
            let first = [old, web].map {
                HealthObservation(at: Self.at(-3000), subject: .workload($0), healthy: 1, wanted: 1)
            }
            let deleted = HealthObservation(at: Self.at(-2000), subject: .workload(old), healthy: 0, wanted: 0)
            let span = try await file.beginSpan(first, at: Self.at(-3000))
            try await file.extendSpan(span, with: [deleted], until: Self.at(300))
            #expect(try await Array(file.record(in: Self.month).workloads.keys) == [web])
        }
    }
}
