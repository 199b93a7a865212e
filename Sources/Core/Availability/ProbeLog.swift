package import ClusterModel

/// Where those who probe write down what they found.
package protocol ProbeLog: Sendable {
    /// Begins the looks of one process through one probe.
    func beginProbe(_ id: ProbeID, at instant: Instant) async throws -> Int64

    /// Writes times up and down, over what is known of the same ones, and the looks of the last minutes.
    func extendProbe(
        _ session: Int64,
        with spans: [ProbeUpOrDownPeriod],
        looks: ProbeResultCounts,
        until instant: Instant
    ) async throws
}
