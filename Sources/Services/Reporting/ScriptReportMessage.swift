import Rollout

/// A line that a playbook step wrote for the report, with all nodes on which the step wrote it.
package struct ScriptReportMessage: Hashable, Sendable, Codable {
    package var step: String
    package var text: String
    /// The nodes on which the step wrote the line, sorted by name.
    package var nodes: [String]
}

extension ScriptReportMessage {
    /// Returns the notices in the order in which they first appeared.
    static func all(in events: [RecordedEvent]) -> [ScriptReportMessage] {
        var order: [ScriptReportMessage] = []
        var nodes: [ScriptReportMessage: Set<String>] = [:]
        for entry in events {
            guard case .stepNotice(let node, let step, let text) = entry.event else { continue }
            let notice = ScriptReportMessage(step: step, text: text, nodes: [])
            if nodes[notice] == nil { order.append(notice) }
            nodes[notice, default: []].insert(node)
        }
        return order.map { ScriptReportMessage(step: $0.step, text: $0.text, nodes: nodes[$0, default: []].sorted()) }
    }
}
