import ClusterModel
import Testing

@testable import PlanModel
@testable import Planning

@Suite struct PlanEstimateTests {
    private let estimates = WaveDurationEstimates(
        round: EstimatedDurationRange(low: 10, high: 20),
        maintenance: EstimatedDurationRange(low: 100, high: 200),
        recovery: EstimatedDurationRange(low: 1, high: 2),
        maintenanceByNode: ["w-2": EstimatedDurationRange(low: 50, high: 400)]
    )
    private let move = PlannedPodMove(pod: shop("web-1"), from: "w-1", to: "w-3")
    private var cluster: Cluster { .with(nodes: 3) { $0.addWorkload("web", kind: "Job", on: ["w-1"]) } }

    private func estimate(_ wave: Wave, _ policy: MaintenancePolicy = MaintenancePolicy()) -> EstimatedDurationRange {
        estimates.estimate(of: wave, policy: policy, in: cluster)
    }

    @Test func `a wave takes the time of its rounds, its slowest maintenance and the recovery`() {
        let wave = Wave(number: 1, rounds: 2, nodes: ["w-1", "w-2"], moves: [move])
        #expect(estimate(wave) == EstimatedDurationRange(low: 20 + 100 + 1, high: 40 + 400 + 2))
        let empty = Wave(number: 1, rounds: 1, nodes: ["w-2"], moves: [])
        #expect(estimate(empty) == EstimatedDurationRange(low: 51, high: 402), "an empty node is not drained")
    }

    @Test func `a canary wave adds its soak time`() {
        var wave = Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [])
        let policy = MaintenancePolicy(canary: CanaryPolicy(nodes: 1, soak: .seconds(300)))
        #expect(estimate(wave, policy) == EstimatedDurationRange(low: 101, high: 202))
        wave.isCanary = true
        #expect(estimate(wave, policy) == EstimatedDurationRange(low: 401, high: 502))
    }

    @Test func `waiting for Jobs adds the whole timeout to the high estimate`() {
        let wave = Wave(number: 1, rounds: 1, nodes: ["w-1"], moves: [move])
        let waiting = MaintenancePolicy(jobs: .wait(upTo: .seconds(60)))
        #expect(estimate(wave, waiting).low == estimate(wave).low)
        #expect(estimate(wave, waiting).high == estimate(wave).high + 60)
    }

    private func plan(_ purpose: PlanRequest.PlanKind, nodes: [String]) -> Plan {
        let waves = zip(1..., nodes).map { Wave(number: $0, rounds: 1, nodes: [$1], moves: []) }
        return Plan(waves, PlanRequest(purpose: purpose))
    }

    @Test func `the durations of sequential waves add up`() {
        let plan = plan(.maintenance, nodes: ["w-1", "w-2"])
        #expect(estimates.estimate(of: plan, in: cluster) == EstimatedDurationRange(low: 101 + 51, high: 202 + 402))
    }

    @Test func `a grace period of a week adds no more than the drain timeout`() {
        let cluster = Cluster.with(nodes: 3) { $0.addWorkload("web", on: ["w-1"]) { $0.gracePeriod = 604_800 } }
        var plan = plan(.maintenance, nodes: ["w-1"])
        plan.waves[0].moves = [move]
        #expect(estimates.estimate(of: plan, in: cluster) == EstimatedDurationRange(low: 10 + 101, high: 1800 + 202))
    }

    @Test func `the duration of overlapping waves depends on how many nodes may be out at once`() {
        var overlapping = estimates
        overlapping.overlapsWaves = true
        var plan = plan(.maintenance, nodes: ["w-1", "w-3", "w-2"])
        plan.policy.maxOut = .count(2)
        // At best, two nodes are in maintenance at a time. At worst only one is, as in the largest wave.
        #expect(
            overlapping.estimate(of: plan, in: cluster)
                == EstimatedDurationRange(low: 150 + 1, high: 200 + 200 + 400 + 2)
        )
        plan.waves[0].isCanary = true
        #expect(
            overlapping.estimate(of: plan, in: cluster) == EstimatedDurationRange(low: 101 + 101, high: 202 + 600 + 2)
        )
    }

    @Test func `a replaced node adds maintenance time only if there is a playbook`() {
        var plan = plan(.replace(node: "w-1", with: nil), nodes: ["w-1"])
        #expect(estimates.estimate(of: plan, in: cluster) == EstimatedDurationRange(low: 1, high: 2))
        plan.playbook = PlaybookStoredInPlan(file: "wipe.yaml", text: "")
        #expect(estimates.estimate(of: plan, in: cluster) == EstimatedDurationRange(low: 101, high: 202))
    }
}
