package import ClusterModel

/// Under which ticket a run was started, and who has approved it. The journal and the reports store it.
package struct RunApproval: Hashable, Sendable, Codable {
    package var tickets: [String]
    /// The signers of the order, whose signatures the agent has verified. Without an order, names that the user has typed.
    package var approvers: [String]
    /// The serial number of the order.
    package var order: Int?
    /// The note of the order.
    package var note: String?

    package init(tickets: [String] = [], approvers: [String], order: Int? = nil, note: String? = nil) {
        (self.tickets, self.approvers, self.order, self.note) = (tickets, approvers, order, note)
    }

    package var text: LocalizableMessage {
        let names = approvers.joined(separator: ", ")
        if let order { return LocalizableMessage("order \(order), signed by \(names)").with(detail: note) }
        let parts: [LocalizableMessage?] = [
            tickets.isEmpty ? nil : "ticket \(tickets.joined(separator: ", "))",
            approvers.isEmpty ? nil : "approved by \(names)",
        ]
        return parts.compactMap(\.self).joined(separator: "; ")
    }
}
