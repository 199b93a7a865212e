import ClusterModel
import PlanModel
import Support

/// Checks a `--trial` upgrade, which can still be rolled back. The control plane runs the new version, but emulates the
/// old one (KEP-4330).
///
/// Evenkeel allows only what was tested: one minor version up, from Kubernetes 1.33 or newer.
struct EmulatedVersionUpgradeValidator {
    private let step: EmulatedVersionUpgradePhase
    private let servers: [String]

    private static let first = Version(major: 1, minor: 33)

    /// Checks that the cluster can be upgraded to `target` in a way that allows a rollback.
    ///
    /// - Throws: ``CommandError`` if a rollback cannot be guaranteed.
    init(to target: Version, on cluster: Cluster) throws {
        func refuse(_ why: String) -> CommandError { CommandError("--trial: \(why)") }
        servers = cluster.controlPlane.servers.keys.sorted()
        if servers.isEmpty { throw refuse("the control plane is not on nodes of this cluster: ask who runs it") }
        let versions = servers.compactMap { cluster.node($0).flatMap(cluster.apiVersion) }
        guard let from = cluster.serverVersion ?? versions.max() else {
            throw refuse("the API server's version is not known: name it with --server-version")
        }
        if let emulated = cluster.emulatedVersion, emulated.minor != from.minor {
            throw refuse("the API server behaves as \(emulated) already: confirm that trial, or go back, first")
        }
        guard target.minorsAhead(of: from) == 1 else {
            throw refuse("leads over one minor, and \(target) is not the one after \(from)")
        }
        if from < Self.first { throw refuse("is possible from \(Self.first) on, and the API server has \(from)") }
        if target.patch == nil { throw refuse("needs the patch too: write --to \(target.major).\(target.minor).PATCH") }
        step = EmulatedVersionUpgradePhase(.trial, from: from, to: target)
    }

    /// Changes the plan request so that the upgrade can be rolled back (`--trial`). Only the control plane is upgraded,
    /// and it emulates the old version.
    func apply(to request: inout PlanRequest) throws {
        if let node = servers.first(where: request.skippedNodes.contains) {
            throw CommandError("--trial: the settings skip \(node), and the whole control plane takes part")
        }
        request.trialPhase = step
        request.nodeNames = servers
    }
}
