package import ClusterModel

/// What `evenkeel agent` knows about its cluster. Saved on disk, so that the agent can report and take instructions
/// while the cluster is unreachable.
package struct ClusterStatusCachedByAgent: Hashable, Sendable, Codable {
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
    package static func lastKnown(in stateFolder: String) throws -> ClusterStatusCachedByAgent? {
        try PersistedAgentState.read(from: RemoteSiteAgent.recordFile(in: stateFolder)).cluster
    }

    private enum CodingKeys: String, CodingKey {
        case name, identity, hasSnapshots
        case certificateExpiry = "certificateEnds"
        case connectionError = "trouble"
    }
}
