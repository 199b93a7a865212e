import ClusterModel
import Testing

@testable import Simulation

struct PracticeVersionTests {
    @Test func `the practice API server has the version of the oldest control-plane node`() {
        var cluster = FakeKubernetes.practice(seed: 1, at: Instant(milliseconds: 1_800_000_000_000))
        let old = PracticeMachine.State(bootID: "1")
        var new = old
        new.version = "v1.37.1"
        let versions = ["cp-1", "cp-2", "cp-3"].map { node in
            cluster.report(new, after: old, of: node)
            return "\(cluster.options.serverVersion)"
        }
        #expect(versions == ["v1.35.4", "v1.35.4", "v1.37.1"])
    }
}
