package import Config

/// A plan's playbook, with a value for each of its inputs.
package struct PlaybookWithInputs: Sendable {
    package var playbook: Playbook
    package var inputs: [String: String]

    package init(playbook: Playbook, inputs: [String: String]) {
        self.playbook = playbook
        self.inputs = inputs
    }

    /// The values of the secret inputs, which must never be shown.
    package var secrets: [String] { playbook.secretInputs.compactMap { inputs[$0] }.filter { !$0.isEmpty } }

    /// The inputs that are not secret, and may be recorded.
    package var publicInputs: [String: String] {
        let secret = Set(playbook.secretInputs)
        return inputs.filter { !secret.contains($0.key) }
    }
}
