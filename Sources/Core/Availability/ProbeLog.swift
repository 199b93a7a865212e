package import ClusterModel

/// Stores the results of probes.
package protocol ProbeLog: Sendable {
    /// Begins a recording session: the period in which one process records the results of one probe. Returns the ID to
    /// pass to `extendProbe`.
    func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64

    /// Stores the probe's periods of uptime and downtime, and the counts of its results in the last minutes. A period
    /// that was stored before is replaced by its new version. `session` is the ID from `beginProbe`.
    func extendProbe(
        _ session: Int64,
        with spans: [ProbeStatusPeriod],
        resultCounts: ProbeResultCounts,
        until instant: Instant
    ) async throws
}
