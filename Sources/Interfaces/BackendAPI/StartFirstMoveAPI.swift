package import ClusterModel

/// Supports moves in which the replacement pod starts before the old pod stops.
package protocol StartFirstMoveAPI: Sendable {
    /// Applies from the next snapshot on.
    func setStartFirstMode(_ mode: StartFirstMode)

    /// True if RBAC allows such moves.
    func mayMovePods(in namespace: String) async -> Bool

    /// Has a replacement pod created while this pod keeps running. A second call changes nothing.
    ///
    /// - Parameter askingWebhooks: true to dry-run an eviction first, and not begin if admission control denies it. The
    ///   move bypasses the Eviction API, so webhooks on `pods/eviction` would otherwise never be called.
    /// - Returns: nil if the pod must be evicted as usual.
    func beginMove(of pod: PodID, uid: String, askingWebhooks: Bool) async throws -> EvictionOutcome?

    /// Waits until the replacement serves, takes the old pod out of its Services, and deletes it. Does nothing unless a
    /// move has begun, also in another process. A cancelled move is rolled back.
    func completeMove(of pod: PodID, uid: String) async throws -> StartFirstShortcoming?
}

/// Why requests might have failed in spite of a start-first move.
package enum StartFirstShortcoming: Hashable, Sendable {
    /// The old pod was still in its Services when it stopped.
    case stoppedInService(reason: String)
    /// No replacement could be created beside the old pod.
    case evicted(reason: String)
}
