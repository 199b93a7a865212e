package import ClusterModel

/// A pull that a node has to try for a workload.
package struct ImagePullJob: Hashable, Sendable {
    package var request: ImagePullRequest
    package var node: Node
    package var workload: WorkloadID
}

/// The answer to the question whether a node has, or can get, the images of a pod.
package struct ImagePullResult: Hashable, Sendable {
    package enum Outcome: Hashable, Sendable {
        /// The node lacked an image, and has all of them now.
        case pulled
        /// The node has the images, and might have had them before.
        case present
        case failed(image: String, reason: String)
        /// No pull could be tried, or none has ended. The reason is nil if the user has turned pulls off.
        case unknown(reason: String?)
    }

    package var outcome: Outcome
    package var endedAt: Instant
    package var mayHaveLeftPod: Bool

    package init(outcome: Outcome, endedAt: Instant, mayHaveLeftPod: Bool = false) {
        (self.outcome, self.endedAt, self.mayHaveLeftPod) = (outcome, endedAt, mayHaveLeftPod)
    }
}
