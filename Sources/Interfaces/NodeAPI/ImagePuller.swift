package import ClusterModel

/// Makes the container runtime of a node pull an image.
package protocol ImagePuller: Sendable {
    /// Pulls the container image on the node.
    ///
    /// - Throws: if the node cannot be reached.
    func pull(_ image: ContainerImage, on node: NodeSSHTarget) async throws -> ImagePullOutcome
}

package enum ImagePullOutcome: Hashable, Sendable {
    case pulled
    case alreadyPresent
    /// The node has no working `crictl`, or its kubelet has credentials that `crictl` lacks.
    case cannotTell
    case failed(reason: String)
}
