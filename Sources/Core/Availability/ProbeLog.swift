package import ClusterModel

/// Stores the results of availability probes: the requests with which Evenkeel tests from outside whether a workload
/// answers.
package protocol ProbeLog: Sendable {
    /// Begins a recording session: the period in which one process records the results of one probe. Returns the ID to
    /// pass to `extendProbe`.
    func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64

    /// Stores new results of an availability probe. The results are its periods of uptime and downtime, and its result
    /// counts for the last few minutes. A period may have grown since it was last stored; the longer version then
    /// replaces the stored one.
    ///
    /// - Parameter session: the ID that `beginProbe` has returned.
    func extendProbe(
        _ session: Int64,
        with spans: [ProbeStatusPeriod],
        resultCounts: ProbeResultCounts,
        until instant: Instant
    ) async throws
}
