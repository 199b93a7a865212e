/// Has a machine's container runtime fetch an image.
package protocol ImagePuller: Sendable {
    /// - Throws: where the machine cannot be reached.
    func pull(_ image: String, on node: NodeSSHTarget) async throws -> ImagePullOutcome
}

package enum ImagePullOutcome: Hashable, Sendable {
    case pulled
    case alreadyPresent
    /// Nothing on the machine can be asked to do so.
    case hasNoTool
    case failed(reason: String)
}
