import Foundation
import Rollout
import Synchronization
import TestSupport
import Testing

/// Tests machines that each believe that they own the run.
///
/// Set `EVENKEEL_SEED` to run only that seed.
struct SplitBrainTests {
    private static let seeds: ClosedRange<UInt64> = {
        let requested = ProcessInfo.processInfo.environment["EVENKEEL_SEED"].flatMap { UInt64($0) }
        return requested.map { $0...$0 } ?? 1...UInt64(TestThoroughness.cases(60, of: 1000))
    }()

    @Test func `no script starts without the Lease, on an undrained node, or on a node needed for quorum`() {
        for seed in Self.seeds {
            let rivalry = SplitBrainSimulation(seed: seed)
            let end = rivalry.play()
            let state = rivalry.simulation.state
            #expect(state.safetyViolations.isEmpty, "seed \(seed): \(state.safetyViolations)")
            #expect(state.brokenRules.isEmpty, "seed \(seed): \(state.brokenRules)")
            #expect(end == .finished, "seed \(seed): \(rivalry.errors.withLock(\.self).suffix(3))")
        }
    }
}
