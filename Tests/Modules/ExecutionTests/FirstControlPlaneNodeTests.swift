import ClusterModel
import Execution
import PlanModel
import Rollout
import TestClocks
import Testing

/// `cp-1` has the playbook's steps for the first control-plane node. After one version, it also has the leader.
struct FirstControlPlaneNodeTests {
    private static let target = Version(major: 1, minor: 36, patch: 2)
    private static let names = ["cp-1", "cp-2", "cp-3"]

    private func validate(_ node: String, first: String?) -> WaveValidationResult {
        var nodes = Self.names.map(Node.small)
        for index in nodes.indices {
            nodes[index].kubeletVersion = Version("1.35.4")
            nodes[index].labels = ["node-role.kubernetes.io/control-plane": ""]
        }
        var cluster = Cluster(nodes: nodes)
        cluster.leaders = ["cp-1"]
        let request = PlanRequest(purpose: .upgrade(to: Self.target))
        let wave = Wave(number: 4, rounds: 1, nodes: [node], moves: [], version: Self.target)
        return LiveWaveValidator(policy: MaintenancePolicy(), planRequest: request, run: "r", time: ManualClock())
            .validate(wave, remaining: Self.names, settled: [], in: cluster.keepingFirst(first, among: Self.names))
    }

    private func order(of result: WaveValidationResult) -> [String] {
        guard case .replaced(_, let waves) = result else { return [] }
        return waves.flatMap(\.nodes)
    }

    @Test func `the first control-plane node begins each version, although it has the leader`() {
        #expect(validate("cp-1", first: "cp-1") == .safe())
    }

    @Test func `another control-plane node cannot begin a version`() {
        #expect(order(of: validate("cp-2", first: "cp-1")).first == "cp-1")
    }

    @Test func `without steps for a first node, the leader comes last`() {
        #expect(order(of: validate("cp-1", first: nil)).last == "cp-1")
    }
}
