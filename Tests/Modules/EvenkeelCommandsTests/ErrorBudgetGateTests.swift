import ClusterModel
import Config
import Foundation
import Rollout
import Storage
import Support
import TestClocks
import Testing

@testable import EvenkeelCommands
@testable import Monitoring
@testable import Operations

/// Tests the error budget gate, which uses the recorded availability.
struct ErrorBudgetGateTests {
    private static let now = Instant(milliseconds: 1_795_413_600_000)

    /// Records a run that began `observed` seconds ago and saw `shop/web` down for `seconds`. Returns why the gate is closed,
    /// or nil.
    private static func obstacle(
        down seconds: Int,
        below limit: Double = HealthGateSettings.defaultMaxBurnRate,
        workload: String = "shop/web",
        observed: Int = 3500
    ) async throws -> String? {
        try await ScratchFolder.with { scratch in
            let (begun, healthy) = (now + .seconds(-observed), [(1, 3), (600, 0), (600 + seconds, 3)])
            let journal = try await SmallShopSnapshot.record("r-1", at: begun, healthy: healthy, in: scratch)
            try await journal.record(.resumed, run: "r-1", at: begun)
            let objective = SLOSettings(workload: GlobPattern(workload), availability: 0.9995)
            let budgets = ErrorBudgetChecker(objectives: [objective], file: journal.file, time: ManualClock(at: now))
            let gates = DefaultHealthGateChecker(budgets: budgets)
            let kind = HealthGateSettings.Kind.objective(name: workload, below: limit, over: .seconds(3600))
            return try await gates.failureReason(
                of: HealthGateSettings(name: "promise", kind: kind),
                variables: [:],
                in: nil
            )
        }
    }

    @Test func `an error budget that burns too fast closes the gate, and the reason has the numbers`() async throws {
        // 99.95% allows 1.8 s of downtime per hour. 50 s is 27.78 times that.
        #expect(
            try await Self.obstacle(down: 50)
                == "SLO shop/web is burning its error budget at 27.78 times the sustainable rate (the gate requires less than 14.4). "
                + "Downtime was 50 s in the last 1 h; the 99.95 % target allows 1.8 s in that time (affected: shop/web)"
        )
    }

    @Test func `a burn rate below the limit leaves the gate open`() async throws {
        #expect(try await Self.obstacle(down: 20) == nil)
        #expect(try await Self.obstacle(down: 20, below: 5) != nil)
    }

    @Test func `the gate stays closed while most of its time has no data`() async throws {
        let reason = try await Self.obstacle(down: 0, observed: 910)
        #expect(reason?.hasPrefix("SLO shop/web has data for only 25 % of the last 1 h") == true)
    }

    @Test func `a workload that was never observed closes the gate`() async throws {
        let reason = try await Self.obstacle(down: 0, workload: "shop/queue")
        #expect(reason == "no workload covered by SLO shop/queue was observed in the last 1h")
    }
}
