package import ClusterModel

/// Stores the results of availability probes: the requests with which Evenkeel tests from outside whether a workload
/// answers.
package protocol ProbeLog: Sendable {
    /// Starts recording the results of one probe. Returns the session ID for `extendProbe`.
    func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64

    /// Stores a probe's new periods of uptime and downtime, and its latest counts. A period that has grown replaces its
    /// stored version.
    ///
    /// - Parameter session: the ID from `beginProbe`.
    func extendProbe(
        _ session: Int64,
        with spans: [ProbeStatusPeriod],
        resultCounts: ProbeResultCounts,
        until instant: Instant
    ) async throws
}
