import Config
import Planning
import Support

/// The user's approval of a playbook that is loaded from the run state stored in the cluster, during a takeover.
/// Without an approval, any user who can write that state could run scripts on the nodes.
struct RunTakeoverApproval: Sendable {
    private let digest: String?

    /// - Parameter digest: the digest that the playbook must have. If nil, the user is asked, provided there is a
    ///   terminal.
    init(digest: String?) { self.digest = digest }

    /// - Throws: if the playbook has a different digest, or the user declines.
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
