import ClusterModel

/// Computes the mean time to repair (MTTR) and the mean time between failures (MTBF) from outages. A result is nil if
/// there are too few outages to compute it.
package enum ReliabilityMetrics {
    /// MTTR: the mean observed length of the outages that ended.
    package static func meanTimeToRepair(_ outages: some Sequence<Outage>) -> Duration? {
        mean(outages.compactMap(\.repairTime))
    }

    /// MTBF: the mean time between the starts of two consecutive outages. `outages` has one chronological list for each
    /// object.
    package static func meanTimeBetweenFailures(_ outages: [[Outage]]) -> Duration? {
        mean(
            outages.flatMap { ofOne in
                zip(ofOne, ofOne.dropFirst()).map { earlier, later in later.start.since(earlier.start) }
            }
        )
    }

    /// Returns the mean. Nil for an empty list.
    package static func mean(_ durations: [Duration]) -> Duration? {
        durations.isEmpty ? nil : durations.reduce(.zero, +) / durations.count
    }
}
