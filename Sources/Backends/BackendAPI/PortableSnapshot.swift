package import ClusterModel
package import Foundation

/// What a cluster tells of itself at one moment, ready for a file that can leave the site.
package protocol PortableSnapshot: Sendable {
    /// What it tells; its names are the cluster's own.
    var cluster: Cluster { get }
    /// What matters only for an upgrade, as far as the orchestrator was asked for it.
    var evidence: PreUpgradeClusterFacts { get set }
    /// When its names were replaced; plans say it too, and so find the list that translates them back.
    var namesReplacedAt: Instant? { get set }

    /// The same cluster with other names for everything that people have named.
    ///
    /// - Returns: also each name with what stands for it, sorted.
    func anonymized() throws -> (snapshot: any PortableSnapshot, names: [(name: String, alias: String)])
    /// The file's bytes.
    ///
    /// - Parameter version: of the orchestrator, in place of what it says.
    func file(serverVersion version: Version?) throws -> Data
}

extension PortableSnapshot {
    package func file() throws -> Data { try file(serverVersion: nil) }
}

/// Takes snapshots of a live cluster that can be kept in a file.
package protocol SnapshotSource: Sendable {
    func portableSnapshot() async throws -> any PortableSnapshot
}
