package import ClusterModel

/// What an agent knows of its cluster. It keeps that, so it can take a revocation and report while the cluster is away.
package struct AgentClusterInfo: Hashable, Sendable, Codable {
    package var name: String
    /// What tells it from other clusters.
    package var identity: String
    var hasSnapshots: Bool
    /// When the agent's client certificate ends; nil where it has none.
    var certificateExpiry: Instant?
    /// Why it cannot be reached now; nil where it can.
    package var connectionError: String?

    package init(name: String, identity: String, hasSnapshots: Bool, certificateExpiry: Instant?) {
        (self.name, self.identity) = (name, identity)
        (self.hasSnapshots, self.certificateExpiry) = (hasSnapshots, certificateExpiry)
    }

    /// The cluster as the agent has seen it last; nil where it never has.
    ///
    /// - Parameter runs: the folder that runs are recorded in.
    package static func lastKnown(in runs: String) throws -> AgentClusterInfo? {
        try AgentState.read(from: SiteAgent.recordFile(in: runs)).cluster
    }

    private enum CodingKeys: String, CodingKey {
        case name, identity, hasSnapshots
        case certificateExpiry = "certificateEnds"
        case connectionError = "trouble"
    }
}
