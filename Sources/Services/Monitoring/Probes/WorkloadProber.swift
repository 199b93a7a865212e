package import Availability
import ClusterModel
package import Config

/// Looks at a workload from outside, once.
package protocol WorkloadProber: Sendable {
    /// Never throws but for cancellation: what goes wrong on our side is a look that was missed.
    func runProbe(_ probe: ProbeSettings) async throws -> ProbeResult
}

extension ProbeID {
    package init(_ probe: ProbeSettings) {
        self.init(workload: probe.workload, name: probe.name, source: probe.source, interval: probe.interval)
    }
}
