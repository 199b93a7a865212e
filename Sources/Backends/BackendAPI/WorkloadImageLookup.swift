package import ClusterModel

/// Finds the container images that the pods of a workload use.
package protocol WorkloadImageLookup: Sendable {
    /// Returns the images of the next pod that the workload creates. Nil if the workload no longer exists.
    func images(of workload: WorkloadID) async throws -> PodImages?
}

package struct PodImages: Hashable, Sendable {
    package var names: [String]
    /// True if the registry needs credentials that only the cluster has.
    package var needsSecrets: Bool

    package init(names: [String], needsSecrets: Bool) { (self.names, self.needsSecrets) = (names, needsSecrets) }
}
