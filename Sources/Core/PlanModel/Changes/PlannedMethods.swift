package import ClusterModel

/// How much a node's maintenance disrupts its pods, from least to most.
package enum MaintenanceMethod: String, Hashable, Sendable, Codable, CaseIterable {
    case nothing
    /// The node is cordoned, and keeps its pods.
    case inPlace
    case drain
    case drainAndReboot

    package var text: LocalizableMessage {
        switch self {
        case .nothing: "nothing"
        case .inPlace: "in place"
        case .drain: "drain"
        case .drainAndReboot: "drain and reboot"
        }
    }
}

/// The method of each node that was inspected for the plan. A run drains each node whose inspection asked for that.
package struct PlannedMethods: Hashable, Sendable {
    package struct Choice: Hashable, Sendable {
        package var method: MaintenanceMethod
        package var reason: LocalizableMessage
        /// True if only the proof of the in-place method decides: the first node of a kind is drained, and the second
        /// goes alone. A run may give these parts to other nodes.
        package var isProof: Bool

        package init(_ method: MaintenanceMethod, because reason: LocalizableMessage, isProof: Bool = false) {
            (self.method, self.reason, self.isProof) = (method, reason, isProof)
        }
    }

    package struct Group: Hashable, Sendable, Codable {
        package var nodes: [String]
        package var method: MaintenanceMethod
        package var reason: LocalizableMessage
        /// Nil stands for false.
        package var isProof: Bool?
    }

    /// The lightest method comes first.
    package let groups: [Group]

    package init?(byNode: [String: Choice]) {
        if byNode.isEmpty { return nil }
        let all = Dictionary(grouping: byNode.keys) { byNode[$0] }.compactMap { choice, nodes in
            choice.map {
                Group(nodes: nodes.sorted(), method: $0.method, reason: $0.reason, isProof: $0.isProof ? true : nil)
            }
        }
        groups = MaintenanceMethod.allCases.flatMap { method in
            all.filter { $0.method == method }.sorted { ($1.nodes.count, $0.nodes[0]) < ($0.nodes.count, $1.nodes[0]) }
        }
    }

    package var inPlaceNodes: Set<String> { nodes { $0.method == .inPlace } }

    /// The first nodes of their kinds that keep their pods.
    package var trialNodes: Set<String> { nodes { $0.method == .inPlace && $0.isProof == true } }

    /// The nodes that a run drains without asking again.
    package var drainedNodes: Set<String> {
        nodes { [.drain, .drainAndReboot].contains($0.method) && $0.isProof != true }
    }

    package func nodes(where isMeant: (Group) -> Bool) -> Set<String> { Set(groups.filter(isMeant).flatMap(\.nodes)) }
}

extension PlannedMethods: Codable {
    package init(from decoder: any Decoder) throws { groups = try [Group](from: decoder) }

    package func encode(to encoder: any Encoder) throws { try groups.encode(to: encoder) }
}
