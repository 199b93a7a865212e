package import Availability
import ClusterModel
package import Config

/// Probes a workload once, from outside the cluster.
package protocol WorkloadProber: Sendable {
    /// Runs the probe once. Throws only on cancellation. If a problem on the computer that runs Evenkeel prevents the
    /// probe, the result is `.missed`, not `.failed`.
    func runProbe(_ probe: AvailabilityProbeSettings) async throws -> ProbeResult
}

extension ProbeID {
    package init(_ probe: AvailabilityProbeSettings) {
        self.init(workload: probe.workload, name: probe.name, source: probe.kindName, interval: probe.interval)
    }
}
