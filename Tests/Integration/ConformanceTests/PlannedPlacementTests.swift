import Foundation
import Testing

extension Conformance {
    /// Checks each planned wave against the real scheduler and the real Eviction API, without the run executor.
    @Suite(.resetsLab) struct PlannedPlacementTests {
        @Test func `planned evictions are never refused, and pods with a planned placement never stay Pending`()
            async throws
        {
            let lab = try LabCluster.required()
            _ = try await IndependentClusterObserver.watching(lab) { observer in
                var remaining = Set(lab.nodes)
                while !remaining.isEmpty {
                    // Plan again for the remaining nodes, because the scheduler may have placed pods differently than
                    // planned.
                    let plan = try await lab.plan(for: remaining)
                    #expect(plan.object("totals").integer("nodes") == remaining.count, "\(plan.objects("findings"))")
                    let wave = try PlannedWave(#require(plan.objects("waves").first, "the plan has no wave"))
                    try #require(!wave.nodes.isEmpty && wave.nodes.isSubset(of: remaining))
                    try await wave.execute(on: lab, observer)
                    remaining.subtract(wave.nodes)
                }
            }
        }

        /// Each seed generates different workloads. `make soak` runs more seeds.
        private static let clusters: ClosedRange<UInt64> =
            1...(ProcessInfo.processInfo.environment["EVENKEEL_SOAK"] == nil ? 2 : 10)
        private static let waves = 5

        @Test(arguments: clusters)
        func `with random nodes and placement rules, no pod with a planned placement stays Pending`(
            seed: UInt64
        )
            async throws
        {
            let lab = try LabCluster.required()
            var workloads = RandomWorkloads(seed: seed)
            try await workloads.create(on: lab)
            _ = try await IndependentClusterObserver.watching(lab) { observer in
                var done = 0
                for _ in 0..<(3 * Self.waves) where done < Self.waves {
                    let plan = try await lab.plan(for: workloads.someNodes())
                    // If none of these nodes can be drained, try other nodes.
                    guard let first = plan.objects("waves").first else { continue }
                    try await PlannedWave(first).execute(on: lab, observer)
                    done += 1
                }
                #expect(done == Self.waves)
            }
            try await workloads.remove(from: lab)
        }
    }
}
