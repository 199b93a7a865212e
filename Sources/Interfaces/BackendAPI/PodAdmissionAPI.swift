package import ClusterModel

/// Asks the API server whether it would create the next pods of workloads.
package protocol PodAdmissionAPI: Sendable {
    /// Sends at most one dry run for each workload.
    ///
    /// - Parameter workloads: each with one of its pods. Nil for all Deployments, StatefulSets and DaemonSets.
    /// - Throws: `ClusterAPIError.refused` if the user may not create pods.
    func dryRunNextPods(of workloads: [WorkloadID: PodID]?) async throws -> PodAdmission
}
