/// Makes the container runtime of a node pull an image.
package protocol ImagePuller: Sendable {
    /// Pulls the container image on the node.
    ///
    /// - Throws: if the node cannot be reached.
    func pull(_ image: String, on node: NodeSSHTarget) async throws -> ImagePullOutcome
}

package enum ImagePullOutcome: Hashable, Sendable {
    case pulled
    case alreadyPresent
    /// The node has no tool that can pull an image, such as `crictl`.
    case hasNoTool
    case failed(reason: String)
}
