import Config
import Operations
import PlanModel

/// Lists exactly what a plan runs on its nodes, for review: the full playbook and its inputs.
struct PlaybookSourceRenderer: Sendable {
    private let playbook: PlaybookStoredInPlan

    init(_ playbook: PlaybookStoredInPlan) { self.playbook = playbook }

    var lines: [String] {
        let text = PlaybookTextWithIncludes(playbook.text).text.split(omittingEmptySubsequences: false) {
            $0 == "\n" || $0 == "\r\n"
        }
        var lines = ["Playbook \(playbook.file), as run on each node:", ""] + text.map { "    \($0)" }
        if !playbook.inputs.isEmpty { lines.append("Inputs:") }
        lines += playbook.inputs.sorted { $0.key < $1.key }.map { "    \($0.key)=\($0.value)" }
        return lines + ["Digest of the playbook and its inputs: \(playbook.digest)"]
    }
}
