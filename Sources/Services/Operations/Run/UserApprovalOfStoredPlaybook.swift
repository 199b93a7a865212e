import Config
import Execution
import Planning
import Support

/// The user's approval of a playbook that is stored in the cluster, needed to continue a run from another computer.
///
/// An attacker with write access to the cluster could have changed the playbook's scripts.
package struct UserApprovalOfStoredPlaybook: Sendable {
    private let digest: String?

    /// - Parameter digest: the SHA-256 of the approved playbook. If nil, the user is asked on the terminal.
    package init(digest: String?) { self.digest = digest }

    /// Throws unless the user approves this playbook, by its digest or at the prompt.
    func require(_ playbook: PlaybookStoredInPlan, in context: OperationContext) throws {
        if let digest {
            if digest.lowercased() == playbook.digest { return }
            throw UserError(
                "the playbook in the cluster has the digest \(playbook.digest), and not the one of --playbook-digest: "
                    + "nothing was taken over"
            )
        }
        let content = try Playbook.load(file: playbook.file, text: playbook.text)
        let inputs = playbook.inputs.sorted { $0.key < $1.key }.map { "  \($0.key)=\($0.value)" }
        let overview = PlaybookSummary(content, roles: content.roles).text(withScripts: false)
        context.notify(.text("\nThe cluster's copy has this playbook:\n\n\(overview)"))
        if !inputs.isEmpty { context.notify(.text("\nwith the inputs\n\(inputs.joined(separator: "\n"))")) }
        if let steps = try LocallyExecutedPlaybookSteps(of: playbook) { context.notify(.text("\n\(steps.warning)")) }
        context.notify(.text("\nDigest: \(playbook.digest)\n"))
        if let prompts = context.prompts, !prompts.confirm("Anyone who can edit this copy controls what runs. Run it?")
        {
            throw CommandError("nothing was taken over", code: .interrupted)
        }
    }
}
