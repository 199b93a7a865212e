import ClusterModel
import Rollout
import Testing

struct ControlNodeTests {
    @Test func `no node is the control for more than ten others, and none is about to be drained`() {
        let names = (100..<200).map { "n\($0)" }
        let run = StateMachineHarness(names.map { [$0] }, pods: []).begun { harness in
            harness.nodes = names.map { Node(name: $0, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
        }.run
        let controls = names.prefix(50).compactMap { ControlNodes.controls(for: $0, in: run).first?.name }
        #expect(Dictionary(grouping: controls) { $0 }.values.map(\.count) == [10, 10, 10, 10, 10])
        #expect(controls.allSatisfy(names.suffix(50).contains))
    }
}
