import ClusterModel
import PlanModel
import TestSupport
import Testing
import Verifier

struct CanaryTests {
    private static let now = Instant(milliseconds: 1_798_000_000_000)

    private static func policy(canary: Int, maxOut: Int) -> MaintenancePolicy {
        MaintenancePolicy(maxOut: .count(maxOut), canary: CanaryPolicy(nodes: canary, soak: .seconds(600)))
    }

    @Test(arguments: TestThoroughness.cases(25, among: SampleClusters.names))
    func `each sample cluster gets a proven plan with a canary`(name: String) throws {
        let cluster = try SampleClusters.cluster(name)
        let next = cluster.currentVersion.map { Version(major: $0.major, minor: $0.minor + 1) }
        let requests: [(PlanRequest.PlanKind?, Int)] = [(.maintenance, 1), (next.map { .upgrade(to: $0) }, 2)]
        for case (let purpose?, let canary) in requests {
            let (policy, campaign) = (Self.policy(canary: canary, maxOut: 3), PlanRequest(purpose: purpose))
            let plan = TestCluster.plan(campaign, policy, on: cluster, at: Self.now)
            let verifier = PlanVerifier(cluster: cluster, policy: policy, request: campaign)
            #expect(verifier.violations(of: plan) == [], "\(purpose)")
        }
    }

    @Test func `a canary whose nodes cannot be drained together takes several waves before larger ones`() throws {
        // The first node that can be drained is the only node in its zone.
        let situation = TestCluster().each(
            ["a": ["w-1"], "b": ["w-2", "w-3", "w-4", "w-5"]].sorted { $0.key < $1.key }
        ) {
            $0.nodes($1.value, labels: ["topology.kubernetes.io/zone": $1.key])
        }
        var policy = Self.policy(canary: 2, maxOut: 4)
        policy.oneZoneAtATime = true
        var plan = try situation.plan(PlanRequest(purpose: .maintenance), policy)
        #expect(plan.waves.prefix(while: \.isCanary).flatMap(\.nodes).count == 2, "\(plan.waves)")
        #expect(try situation.violations(against: plan) == [])

        func wave(_ number: Int, _ nodes: [String], isCanary: Bool) -> Wave {
            Wave(number: number, rounds: 1, nodes: nodes, moves: [], isCanary: isCanary)
        }
        let first = wave(1, ["w-1"], isCanary: true)
        plan.waves = [first, wave(2, ["w-2"], isCanary: true), wave(3, ["w-3", "w-4"], isCanary: false)]
        #expect(try situation.violations(against: plan) == [])
        plan.waves = [first, wave(2, ["w-2", "w-3"], isCanary: true)]
        #expect(try situation.violations(against: plan) == [.wave(.canaryTooBig(3, limit: 2), wave: 2)])
        // Earlier releases made plans with a canary that is too small. These plans stay valid.
        plan.waves = [first, wave(2, ["w-2", "w-3", "w-4"], isCanary: false)]
        #expect(try situation.violations(against: plan) == [])
    }
}
