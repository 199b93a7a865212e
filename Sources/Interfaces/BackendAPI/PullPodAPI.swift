package import ClusterModel

/// Manages pull pods. A pull pod makes a node's kubelet pull the images of another pod, and never runs their programs.
package protocol PullPodAPI: Sendable {
    /// Creates the pull pod of the request's node. A node has one pull pod at a time.
    func createPullPod(for request: ImagePullRequest) async throws -> ProbePodCreationResult
    func status(ofPullPod pod: PodID) async throws -> PullPodStatus
    func deletePullPod(_ pod: PodID) async throws
    /// Deletes the pull pods of all nodes, also those that a killed process has left behind.
    func deleteAllPullPods() async throws
}

package enum PullPodStatus: Hashable, Sendable {
    case pulling
    /// The node has all images.
    case pulled
    case failed(PodStartProblem)
    /// The pod was deleted or rejected, so it shows nothing about the images.
    case removed
}
