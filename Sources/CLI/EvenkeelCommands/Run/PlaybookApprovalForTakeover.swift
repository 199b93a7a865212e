import Config
import Planning
import Support

/// The user's approval of a playbook that is loaded from the cluster. Evenkeel loads a playbook from there when it
/// continues a run from another computer. An attacker with write access could have changed the stored playbook. Without
/// the approval, the attacker's scripts would run on the nodes.
struct PlaybookApprovalForTakeover: Sendable {
    private let digest: String?

    /// Creates the approval.
    ///
    /// - Parameter digest: the SHA-256 digest of the playbook that the user approves. If nil, the user is asked on the
    ///   terminal, provided there is one.
    init(digest: String?) { self.digest = digest }

    /// Checks that the user approves this playbook. Throws if the playbook's digest differs from the approved digest,
    /// or if the user declines at the prompt.
    func require(_ playbook: EmbeddedPlaybook) throws {
        if let digest {
            if digest.lowercased() == playbook.digest { return }
            throw UserError(
                "the playbook in the cluster has the digest \(playbook.digest), and not the one of --playbook-digest: "
                    + "nothing was taken over"
            )
        }
        let content = try Playbook.load(file: playbook.file, text: playbook.text)
        let inputs = playbook.inputs.sorted { $0.key < $1.key }.map { "  \($0.key)=\($0.value)" }
        let overview = PlaybookSummary(content, roles: PlaybookNodeRole.allCases).text(withScripts: false)
        Console.printNote("\nThe cluster's copy has this playbook:\n\n\(overview)")
        if !inputs.isEmpty { Console.printNote("\nwith the inputs\n\(inputs.joined(separator: "\n"))") }
        Console.printNote("\nDigest: \(playbook.digest)\n")
        if SecretPrompt.canAsk, !ConfirmationPrompt.confirm("Anyone who can edit this copy controls what runs. Run it?")
        {
            throw CommandError("nothing was taken over", code: .interrupted)
        }
    }
}
