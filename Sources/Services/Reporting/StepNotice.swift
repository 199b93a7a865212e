import Rollout

/// A line that a playbook step wrote for the report, with all nodes on which it did.
package struct StepNotice: Hashable, Sendable, Codable {
    package var step: String
    package var text: String
    /// Sorted by name.
    package var nodes: [String]
}

extension StepNotice {
    /// In the order in which they first appeared.
    static func all(in events: [RecordedEvent]) -> [StepNotice] {
        var order: [StepNotice] = []
        var nodes: [StepNotice: Set<String>] = [:]
        for entry in events {
            guard case .stepNotice(let node, let step, let text) = entry.event else { continue }
            let notice = StepNotice(step: step, text: text, nodes: [])
            if nodes[notice] == nil { order.append(notice) }
            nodes[notice, default: []].insert(node)
        }
        return order.map { StepNotice(step: $0.step, text: $0.text, nodes: nodes[$0, default: []].sorted()) }
    }
}
