import Availability
import BackendAPI
import ClusterModel
import Config
import Rollout
import Synchronization
import TestClocks
import Testing

@testable import Monitoring

struct ExternalAddressObserverTests {
    private final class Site: WorkloadProber {
        let state = Mutex((hasService: true, answers: true, probes: 0))
        let time = ManualClock()

        var observer: ExternalAddressObserver {
            let address = ExternalAddress(
                of: "shop/web",
                selector: ["app": "web"],
                at: TCPEndpoint("192.0.2.7", port: 80)
            )
            return ExternalAddressObserver(prober: self, time: time) {
                self.state.withLock { $0.hasService ? [address] : [] }
            }
        }

        func runProbe(_ probe: AvailabilityProbeSettings) -> ProbeResult {
            state.withLock {
                $0.probes += 1
                return $0.answers ? .good(.zero) : .failed
            }
        }
    }

    @Test(arguments: [true, false])
    func `an address that stops answering fails, unless its Service is gone`(hasService: Bool) async throws {
        let site = Site()
        let observer = site.observer
        let before = try await observer.observe()
        #expect(before.keys.map(\.name) == ["192.0.2.7:80"] && Array(before.values) == [.works])
        site.state.withLock { ($0.hasService, $0.answers) = (hasService, false) }
        let failure = ServiceObservation.Answer.fails("the address is unreachable from this host")
        #expect(Array(try await observer.observe().values) == (hasService ? [failure] : []))
    }

    @Test func `an address that has never answered does not slow each round down`() async throws {
        let site = Site()
        let observer = site.observer
        site.state.withLock { $0.answers = false }
        for _ in 1...5 { _ = try await observer.observe() }
        #expect(site.state.withLock { $0.probes } == 2)
    }
}
