import ClusterModel
import Rollout
import Testing

@testable import Execution

struct HealthSamplerTests {
    @Test func `a workload is down from when its only pod is not reached, although that pod stays Ready`() {
        let web = Pod.only(of: "web", on: "a")
        let (start, later) = (Instant(milliseconds: 10_000), Instant(milliseconds: 20_000))
        var meter = WorkloadHealthSampler()
        _ = meter.samples(of: Cluster([], singles: [web]), at: start)
        let lost = PodReachability(of: web, .failed(reason: "no answer", mayOpenLater: false))
        let samples = meter.samples(after: lost, since: start + .seconds(-1))
        #expect(samples.map(\.healthy) == [0] && samples.map(\.at) == [start])
        #expect(meter.samples(after: [.pod(web)], at: later).isEmpty)
        #expect(meter.samples(after: PodReachability(of: web, .reached), since: later).map(\.healthy) == [1])
    }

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
