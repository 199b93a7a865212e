import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Planning
import Rollout
import TestClocks
import Testing

/// Tests the manual drain of one node.
struct ManualDrainTests {
    private let start = Instant(milliseconds: 0)

    private func cluster(isCordoned: Bool = false) -> Cluster {
        var nodes: [Node] = [.small("a"), .small("b")]
        nodes[0].unschedulable = isCordoned
        return Cluster(nodes, singles: [.only(of: "web", on: "a")])
    }

    private var plan: Plan {
        let campaign = PlanRequest(purpose: .replace(node: "a", with: nil), awaitsUncordon: true)
        let policy = MaintenancePolicy(defaultBudget: nil)
        return Planner(cluster: cluster(), policy: policy, request: campaign, createdAt: start).plan()
    }

    private func record(_ plan: Plan) throws -> RunMetadata {
        try RunMetadata(drainOf: "a", plan, cluster: "lab", by: "kim@desk", process: 1, at: start)
    }

    private func drain(_ control: FakeControl, wasCordoned: Bool) async throws -> RunFinalStatus {
        let drain = NodeDrain("a", plan, as: try record(plan), timeout: .seconds(600), podTimeout: nil, podsAtOnce: nil)
        let run = drain.makeExecutor(
            on: control,
            journal: FakeJournal(),
            time: ManualClock(),
            checks: .ofSimulation(),
            wasCordoned: wasCordoned,
            commands: NodeCommandSettings(),
            for: .operatorComputer,
            shell: FakeShell()
        ) { _ in }
        return try await run.run()
    }

    @Test(arguments: [true, false])
    func `a failed drain reverts its changes, and keeps an external cordon`(wasCordoned: Bool) async throws {
        let control = FakeControl(cluster(isCordoned: wasCordoned), refusal: .impossible(message: "two budgets"))
        #expect(try await drain(control, wasCordoned: wasCordoned).whyHalted != nil)
        #expect(await control.writes == ["cordon a", wasCordoned ? "recall a" : "uncordon a", "release"])
        #expect(await control.vacated.isEmpty)
    }

    @Test func `a node that is removed permanently is closed once it is empty`() async throws {
        let control = FakeControl(cluster())
        #expect(try await drain(control, wasCordoned: false) == .finished)
        #expect(await control.writes == ["cordon a", "evict shop/web", "release"])
        #expect(await control.vacated == ["a"])
    }

    @Test func `a drain that first has to wait for a PDB is recorded with its node`() throws {
        var plan = plan
        // The planner returns no waves while the PDB allows no eviction.
        plan.waves = []
        #expect(try ParsedPlanWithRawJSON(of: record(plan)).plan.nodes == ["a"])
    }
}
