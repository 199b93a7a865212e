import ClusterModel
import Rollout
import Testing

@testable import Execution

struct HealthSamplerTests {
    /// A lost watch is detected only after a delay.
    @Test func `a watch gap starts at the last response, and does not override later samples`() {
        let (web, cart) = (Pod.only(of: "web", on: "a"), Pod.only(of: "cart", on: "a"))
        func at(_ seconds: Int64) -> Instant { Instant(milliseconds: seconds * 1000) }
        var meter = WorkloadHealthSampler()
        _ = meter.samples(of: Cluster([], singles: [web, cart]), at: at(10))
        #expect(meter.samples(after: [.podGone(web.id, uid: web.uid)], at: at(13)).map(\.healthy) == [0])
        let gaps = meter.beginGap(at: at(12))
        #expect(gaps.allSatisfy { !$0.observed })
        #expect(gaps.first { $0.subject == web.workload.map(RunHealthSample.SampledObjectID.workload) }?.at == at(13))
        #expect(gaps.first { $0.subject == cart.workload.map(RunHealthSample.SampledObjectID.workload) }?.at == at(12))
    }
}
