import Availability
import BackendAPI
import Config
import Testing

@testable import Monitoring

/// Tests that Evenkeel's own failure to ask is never an outage.
struct NoDataTests {
    private func result(
        of target: AvailabilityProbeSettings.ProbeMethod,
        _ prober: DefaultWorkloadProber = DefaultWorkloadProber()
    ) async throws -> ProbeResult {
        try await prober.runProbe(
            AvailabilityProbeSettings(workload: "shop/web", name: "up", target: target, timeout: .seconds(60))
        )
    }

    @Test func `an API that cannot be asked is no data, and one that does not answer is down`() async throws {
        let withoutCredential = DefaultWorkloadProber(api: { throw ClusterAPIError.refused("401") })
        #expect(try await result(of: .api, withoutCredential) == .missed)
        let withoutAnswer = DefaultWorkloadProber(api: { throw ClusterAPIError.unreachable("no answer") })
        #expect(try await result(of: .api, withoutAnswer) == .failed)
    }

    @Test func `a command that cannot be started is no data, and one that fails is down`() async throws {
        #expect(try await result(of: .command("/no/such/program")) == .missed)
        #expect(try await result(of: .command("/etc/passwd")) == .missed)
        #expect(try await result(of: .command("exit 1")) == .failed)
    }
}
