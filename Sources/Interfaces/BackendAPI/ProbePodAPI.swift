package import ClusterModel

/// Manages the probe pod: a small pod that is bound to a cordoned node, and shows whether the node can start pods.
package protocol ProbePodAPI: Sendable {
    /// Creates a probe pod, which tests whether the node can start pods. First deletes any probe pod that an earlier
    /// Evenkeel process left behind.
    ///
    /// - Parameter sandboxImage: the image with which the node's container runtime starts each pod. Nil if unknown.
    func createProbePod(on node: String, sandboxImage: String?) async throws -> ProbePodCreationResult

    /// Reads whether the probe pod, which tests a node after its maintenance, has started.
    ///
    /// - Parameter explain: also find out why the pod has not started, which costs another request.
    func status(ofProbePod pod: PodID, explain: Bool) async throws -> ProbePodStatus

    func deleteProbePod(_ pod: PodID) async throws

    /// Returns the kubelet's last warning about any pod. Failures of mounts, sandboxes and probes are not in its status.
    func kubeletWarning(about pod: PodID, uid: String) async throws -> String?
}
