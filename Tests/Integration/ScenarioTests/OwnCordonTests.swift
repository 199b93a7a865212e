import ClusterModel
import Foundation
import PlanModel
import Simulation
import Testing
import Verifier

/// A plan accepts a cordon by the plan's author, but no other cordon or hold on that node.
struct OwnCordonTests {
    private static let kim = "kim@bastion"
    private static let waiver = Waiver.ownCordon(of: "w-1", by: kim, expires: Instant(milliseconds: 86_400_000))
    private static let policy = MaintenancePolicy(waivers: [waiver])
    private static let campaign = PlanRequest(purpose: .maintenance, nodeNames: ["w-1"])
    private static let hold: FakeAPIJSONValue = [
        KeepNodeInServiceAnnotation.annotation: "1970-01-03T00:00Z month-end run"
    ]

    private static func cordoned(by owner: String?) -> TestCluster {
        let annotations: FakeAPIJSONValue = FakeAPIJSONValue(
            owner.map { [Node.cordonOwnerAnnotation: $0] } ?? [String: String]()
        )
        return TestCluster(workers: 2).pod("shop/web-1", on: "w-1").with("w-1", "spec.unschedulable", true)
            .with("w-1", "metadata.annotations", annotations)
    }

    private static let others: [String: TestCluster] = [
        "a colleague's cordon": cordoned(by: "lee@bastion"),
        "a cordon by kubectl": cordoned(by: nil),
        "a hold on the node": cordoned(by: kim).with("w-1", "metadata.annotations", adding: hold),
        "a hold on a pod": cordoned(by: kim).with("web-1", "metadata.annotations", hold),
    ]

    /// Returns whether the plan passes the verifier of a run, and the verifier of `evenkeel verify`.
    private func verdicts(on plan: Plan, in situation: TestCluster) throws -> [Bool] {
        let cluster = try situation.cluster()
        return [
            PlanVerifier(cluster: cluster, policy: plan.policy, request: plan.request, run: "run-1"),
            PlanVerifier(beforeRunOn: cluster, policy: plan.policy, request: plan.request),
        ].map { $0.violations(of: plan).isEmpty }
    }

    @Test func `the author's cordon is accepted`() throws {
        let situation = Self.cordoned(by: Self.kim)
        let plan = try situation.plan(Self.campaign, Self.policy)
        #expect(plan.nodes == ["w-1"] && !plan.findings.contains { $0.rule == .expiredWaiver }, "\(plan.findings)")
        #expect(try verdicts(on: plan, in: situation) == [true, true])
    }

    @Test(arguments: others.keys.sorted())
    func `planner and verifier reject other cordons and holds`(name: String) throws {
        let situation = try #require(Self.others[name])
        #expect(try situation.plan(Self.campaign, Self.policy).nodes == [])
        let saved = try Self.cordoned(by: Self.kim).plan(Self.campaign, Self.policy)
        #expect(try verdicts(on: saved, in: situation) == [false, false])
    }

    @Test(arguments: [true, false])
    func `a saved plan keeps the cordon owner, also in the old format that has it only in the reason`(
        hasKey: Bool
    ) throws {
        var plan = try Self.cordoned(by: Self.kim).plan(Self.campaign, Self.policy)
        if !hasKey { plan.policy.waivers[0].cordonOwner = nil }
        let data = try JSONEncoder().encode(PlanFile(plan))
        #expect(String(decoding: data, as: UTF8.self).contains("cordonOwner") == hasKey)
        #expect(try JSONDecoder().decode(PlanFile.self, from: data).plan().policy.waivers == [Self.waiver])
    }
}
