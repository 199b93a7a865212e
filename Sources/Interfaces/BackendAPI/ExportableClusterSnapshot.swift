package import ClusterModel
package import Foundation

/// A snapshot of a cluster that can be saved to a file and used on another computer.
package protocol ExportableClusterSnapshot: Sendable {
    /// The state of the cluster, with its real names.
    var cluster: Cluster { get }
    /// The extra data for the checks before an upgrade, as far as it was read.
    var preUpgradeFacts: PreUpgradeClusterFacts { get set }
    /// When the snapshot was anonymized. The same time is stored in its plans and its alias list. That is how Evenkeel
    /// matches them to the snapshot.
    var anonymizedAt: Instant? { get set }

    /// Returns a copy in which all user-chosen names are replaced by aliases.
    ///
    /// - Returns: the copy, and a sorted list of the names with their aliases.
    func anonymized() throws -> (snapshot: any ExportableClusterSnapshot, names: [(name: String, alias: String)])
    /// Encodes the snapshot as the content of a file.
    ///
    /// - Parameter version: the API server version to write to the file, instead of the version that the orchestrator
    ///   reports.
    func file(serverVersion version: Version?) throws -> Data
}

extension ExportableClusterSnapshot {
    package func file() throws -> Data { try file(serverVersion: nil) }
}

/// Takes snapshots of a live cluster that can be saved to a file.
package protocol SnapshotSource: Sendable {
    func portableSnapshot() async throws -> any ExportableClusterSnapshot
}
