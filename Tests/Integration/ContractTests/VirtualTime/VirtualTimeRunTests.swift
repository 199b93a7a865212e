import Foundation
import Rollout
import TestSupport
import Testing

/// Executes random runs in virtual time, with an independent check of the PDBs.
struct VirtualTimeRunTests {
    private static let blocks = 10

    /// `EVENKEEL_SEED` sets the first seed. `make soak` runs more seeds.
    private static let start = environment("EVENKEEL_SEED") ?? 1
    private static let count = environment("EVENKEEL_CAMPAIGNS") ?? UInt64(TestThoroughness.cases(20, of: 1000))

    static func environment(_ name: String) -> UInt64? {
        ProcessInfo.processInfo.environment[name].flatMap { UInt64($0) }
    }

    @Test(arguments: 0..<blocks)
    func `no run violates a PDB by an eviction or misses a node`(block: Int) {
        var (evictions, finished, nodes) = (0, 0, 0)
        for index in stride(from: block, to: Int(Self.count), by: Self.blocks) {
            let seed = Self.start + UInt64(index)
            let isPlanned = index / Self.blocks % 5 == 0
            var run = VirtualTimeRun(seed: seed, isPlanned: isPlanned, pace: index % 3 == 0 ? .eager : .wave)
            let end = run.drive()
            evictions += run.pdbChecker.evictions
            if end == .finished { finished += 1 }
            nodes += run.plannedNodes.count
            #expect(run.pdbChecker.violations.isEmpty, "seed \(seed)")
            #expect(end != .stuck, "seed \(seed)")
            var expected = [run.externallyCordonedNode: ""]
            for node in run.recordedCordons { expected[node] = VirtualTimeRun.run }
            #expect(run.cordons == expected, "seed \(seed): \(end)")
            if end == .finished {
                #expect(run.recordedCordons.isEmpty, "seed \(seed)")
                #expect(Set(run.maintenanceCounts.keys) == Set(run.plannedNodes), "seed \(seed)")
            }
        }
        // The test proves nothing unless pods were evicted and runs finished.
        #expect(evictions > 0 && finished > 0 && nodes > 0)
    }
}
