import ClusterModel
import Testing

@testable import PlanModel
@testable import Verifier

struct VerifierMethodTests {
    private func violations(
        _ methods: [MaintenanceMethod],
        _ change: (inout PlacementScenario) -> Void = { _ in }
    ) -> [PlanViolation] {
        var scenario = PlacementScenario()
        for node in ["w-1", "w-2"] { scenario.drain([node], [:]) }
        change(&scenario)
        var plan = scenario.plan
        let choices = zip(["w-1", "w-2"], methods.map { PlannedMethods.Choice($0, because: "a test") })
        plan.methods = PlannedMethods(byNode: Dictionary(uniqueKeysWithValues: choices))
        return scenario.verifier.violations(of: plan)
    }

    @Test func `a node keeps its pods only after a drained node of its kind`() {
        #expect(violations([.drain, .inPlace]) == [])
        #expect(violations([.inPlace, .drain]) == [.node("w-1", .inPlaceUnproven, wave: 1)])
        let otherKind = violations([.drain, .inPlace]) { $0[node: "w-2"].systemImage = "Rocky Linux 9.4" }
        #expect(otherKind == [.node("w-2", .inPlaceUnproven, wave: 2)])
    }

    @Test func `a policy that always drains allows no in-place node`() {
        #expect(
            violations([.drain, .inPlace]) { $0.policy.alwaysDrain = true } == [.node("w-2", .needsDrain, wave: 2)]
        )
    }
}
