import Rollout

/// A line of text that a playbook step wrote for the report. Also lists the nodes where the step wrote this line.
package struct ReportNoteFromPlaybookStep: Hashable, Sendable, Codable {
    package var step: String
    package var text: String
    /// The nodes on which the step wrote the line, sorted by name.
    package var nodes: [String]
}

extension ReportNoteFromPlaybookStep {
    /// Returns the lines that playbook steps wrote for the report, in the order in which they first appeared.
    static func all(
        in timeline: RunTimeline,
        on isIncluded: (String) -> Bool = { _ in true }
    ) -> [ReportNoteFromPlaybookStep] {
        var order: [ReportNoteFromPlaybookStep] = []
        var nodes: [ReportNoteFromPlaybookStep: Set<String>] = [:]
        for (node, step, text) in timeline.remarks.notices where isIncluded(node) {
            let notice = ReportNoteFromPlaybookStep(step: step, text: text, nodes: [])
            if nodes[notice] == nil { order.append(notice) }
            nodes[notice, default: []].insert(node)
        }
        return order.map {
            ReportNoteFromPlaybookStep(step: $0.step, text: $0.text, nodes: nodes[$0, default: []].sorted())
        }
    }
}
