package import Rollout

/// Looks at services from outside the cluster, as their users do.
package protocol ServiceObserver: Sendable {
    var kind: ServiceObservation.Kind { get }

    /// Makes each observation once, and ends within its own timeouts. An observation that is missing in the result is
    /// not configured any more.
    ///
    /// - Throws: if it cannot ask at all. All observations of its kind then have no data.
    func observe() async throws -> [ServiceObservation: ServiceObservation.Answer]
}
