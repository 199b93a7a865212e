import Availability
import ClusterModel
import Config
import Rollout
import Support
import TestClocks
import Testing

@testable import Monitoring

struct ProbeObserverTests {
    private struct FixedProber: WorkloadProber {
        let result: ProbeResult
        var duration = Duration.zero
        let time = ManualClock()

        func runProbe(_ probe: AvailabilityProbeSettings) async throws -> ProbeResult {
            time.advanceWithoutWaking(duration)
            return result
        }
    }

    private func probe(_ command: String, name: String? = nil, via: String? = nil) -> AvailabilityProbeSettings {
        AvailabilityProbeSettings(workload: "shop/web", name: name ?? command, target: .command(command), via: via)
    }

    private func observe(
        _ probes: [AvailabilityProbeSettings],
        by prober: FixedProber
    ) async throws -> [ServiceObservation: ServiceObservation.Answer] {
        try await ProbeObserver(probes, prober: prober, time: prober.time).observe()
    }

    private func observation(_ name: String, from source: String = "operator") -> ServiceObservation {
        ServiceObservation(.probe, name: "shop/web \(name)", source: source, service: "shop/web")
    }

    @Test func `each probe has its own answer`() async throws {
        var probes = [probe("true", name: "good"), probe("false", name: "bad")]
        for index in probes.indices { probes[index].timeout = .seconds(60) }
        let answers = try await ProbeObserver(probes, prober: DefaultWorkloadProber(), time: ManualClock()).observe()
        #expect(answers.count == 2)
        #expect(answers[observation("good")] == .works)
        #expect(answers[observation("bad")] == .fails("the probe command failed or timed out"))
    }

    @Test func `a probe has no data if Evenkeel could not run it, or was stalled`() async throws {
        for prober in [FixedProber(result: .missed), FixedProber(result: .failed, duration: .seconds(60))] {
            let answers = try await observe([probe("true", name: "page")], by: prober)
            #expect(
                answers == [observation("page"): .noData("Evenkeel could not run the probe or get its result in time")]
            )
        }
    }

    @Test func `a probe through an unreachable node has no data, and that node is its source`() async throws {
        let answers = try await observe([probe("true", name: "page", via: "w1")], by: FixedProber(result: .failed))
        #expect(
            answers == [observation("page", from: "w1"): .noData("Evenkeel cannot reach w1, where the probe runs")]
        )
    }

    @Test func `commands without a name get different names that do not show the command`() async throws {
        let probes = [probe("curl -u kim:secret a"), probe("curl -u kim:secret b")]
        let all = try await observe(probes, by: FixedProber(result: .good(.zero)))
        #expect(all.count == 2)
        #expect(!all.keys.contains { $0.name.contains("secret") })
        let alone = try await observe([probes[1]], by: FixedProber(result: .good(.zero)))
        #expect(Set(alone.keys).isSubset(of: all.keys), "a name does not depend on the other probes")
    }
}
