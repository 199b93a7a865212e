import ArgumentParser
import ClusterModel
import Config
import PlanModel
import Rollout
import Storage
import Support
import Synchronization
import TestClocks
import Testing

@testable import EvenkeelCommands
@testable import Operations

/// Calls the operations as a service does: in this process, and with a clock of the test.
struct OperationsInVirtualTimeTests {
    private func plan(
        _ goal: PlanGoal,
        at site: APIOnlyFixture,
        in context: OperationContext
    ) async throws -> PlanFileContent {
        let access = try ClusterOptions.parse(["--kubeconfig", site.scratch.path("kubeconfig")]).clusterAccess
        let operation = PlanOperation(goal, .default, policy: MaintenancePolicy(maxOut: .count(1)), playbook: nil)
        return try await operation.run(on: access, in: context).document
    }

    @Test func `a plan has the time of its context, and not the nodes that are finished or gone`() async throws {
        try await APIOnlyFixture.with { site in
            let context = OperationContext.silent
            let goal = PlanGoal.maintenance(
                NodeSelection(selector: "role!=bystander"),
                finishedNodes: ["worker-1", "gone"]
            )
            let plan = try await plan(goal, at: site, in: context).plan
            #expect(plan.nodes.sorted() == ["worker-2", "worker-3", "worker-4"])
            #expect(plan.createdAt == context.time.now)
        }
    }

    @Test func `the status waits as long as a process has the run, and then tells that it has crashed`() async throws {
        try await APIOnlyFixture.with { site in
            let text = try await plan(.maintenance(NodeSelection()), at: site, in: .silent).text
            let journal = try SQLiteJournal.open(path: site.scratch.path("journal.sqlite"))
            let lock = Mutex<RunLock?>(try RunLock(journal: journal.file))
            let time = AutoAdvancingClock { if $0 == 90 { lock.withLock { $0 = nil } } }
            try await journal.begin(
                RunMetadata(id: "run-1", startedAt: time.now, startedBy: "kim", cluster: "shop", plan: text)
            )
            var states: [RunState] = []
            let operation = StatusOperation(JournalLocation(stateFolder: site.scratch.folder), waitsForEnd: true)
            let result = try await operation.run(in: OperationContext(time: time) { _ in }) {
                states.append($0.report.state)
            }
            if case .run(let status) = result { states.append(status.report.state) }
            #expect(states == Array(repeating: .running, count: 90) + [.crashed])
        }
    }
}
