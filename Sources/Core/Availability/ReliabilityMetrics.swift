/// Computes the mean time to repair (MTTR) from outages. A result is nil if there are too few outages to compute it.
package enum ReliabilityMetrics {
    /// MTTR: the mean observed length of the outages that ended.
    package static func meanTimeToRepair(_ outages: some Sequence<Outage>) -> Duration? {
        mean(outages.compactMap(\.repairTime))
    }

    /// Returns the mean. Nil for an empty list.
    package static func mean(_ durations: [Duration]) -> Duration? {
        durations.isEmpty ? nil : durations.reduce(.zero, +) / durations.count
    }
}
