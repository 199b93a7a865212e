package import ClusterModel

/// Tells which images a workload's pods run.
package protocol WorkloadImageSource: Sendable {
    /// Of the next pod that the workload makes; nil for a workload that is gone.
    func images(of workload: WorkloadID) async throws -> PodImages?
}

package struct PodImages: Hashable, Sendable {
    package var names: [String]
    /// Their registry wants credentials that only the cluster has.
    package var needsSecrets: Bool

    package init(names: [String], needsSecrets: Bool) { (self.names, self.needsSecrets) = (names, needsSecrets) }
}
