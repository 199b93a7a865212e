package import ClusterModel

/// The information that `evenkeel agent` has about its cluster. The information is saved on disk for times when the
/// cluster is unreachable. The agent can then still send reports, and accept a signed instruction to end its recurring
/// maintenance.
package struct AgentClusterInfo: Hashable, Sendable, Codable {
    package var name: String
    /// An ID that distinguishes this cluster from all others.
    package var identity: String
    var hasSnapshots: Bool
    /// When the agent's client certificate expires. Nil if it has none.
    var certificateExpiry: Instant?
    /// The reason why the cluster is unreachable. Nil if it is reachable.
    package var connectionError: String?

    package init(name: String, identity: String, hasSnapshots: Bool, certificateExpiry: Instant?) {
        (self.name, self.identity) = (name, identity)
        (self.hasSnapshots, self.certificateExpiry) = (hasSnapshots, certificateExpiry)
    }

    /// The last saved information. Nil if the agent has never reached the cluster.
    ///
    /// - Parameter runs: the state folder.
    package static func lastKnown(in runs: String) throws -> AgentClusterInfo? {
        try PersistedAgentState.read(from: RemoteSiteAgent.recordFile(in: runs)).cluster
    }

    private enum CodingKeys: String, CodingKey {
        case name, identity, hasSnapshots
        case certificateExpiry = "certificateEnds"
        case connectionError = "trouble"
    }
}
