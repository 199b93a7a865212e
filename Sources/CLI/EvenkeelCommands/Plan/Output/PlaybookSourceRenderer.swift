import Config
import Operations
import Planning

/// Lists exactly what a plan runs on its nodes, for review: the full playbook and its inputs.
struct PlaybookSourceRenderer: Sendable {
    private let playbook: PlaybookStoredInPlan
    private let hasFunctions: Bool

    /// - Parameter hasFunctions: true to print the included shell libraries in full. They are long, so false prints
    ///   only their names.
    init(_ playbook: PlaybookStoredInPlan, hasFunctions: Bool = true) {
        (self.playbook, self.hasFunctions) = (playbook, hasFunctions)
    }

    var lines: [String] {
        var resolved = PlaybookTextWithIncludes(playbook.text)
        for index in resolved.included.indices where !hasFunctions && resolved.included[index].path.hasSuffix(".sh") {
            resolved.included[index].text = "# `evenkeel plan show --scripts` prints these functions."
        }
        let text = resolved.text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
        var lines = ["Each node gets the playbook \(playbook.file):", ""] + text.map { "    \($0)" }
        if !playbook.inputs.isEmpty { lines.append("Its inputs:") }
        lines += playbook.inputs.sorted { $0.key < $1.key }.map { "    \($0.key)=\($0.value)" }
        return lines + ["Digest of the playbook and its inputs: \(playbook.digest)"]
    }
}
