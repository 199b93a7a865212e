/// Makes the container runtime of a machine pull an image.
package protocol ImagePuller: Sendable {
    /// - Throws: if the machine cannot be reached.
    func pull(_ image: String, on node: NodeSSHTarget) async throws -> ImagePullOutcome
}

package enum ImagePullOutcome: Hashable, Sendable {
    case pulled
    case alreadyPresent
    /// The machine has no tool that can pull an image.
    case hasNoTool
    case failed(reason: String)
}
