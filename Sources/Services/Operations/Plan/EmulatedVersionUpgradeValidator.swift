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
        if servers.isEmpty {
            throw refuse(
                "the control plane does not run on this cluster's nodes, so Evenkeel cannot upgrade it"
            )
        }
        let versions = servers.compactMap { cluster.node($0).flatMap(cluster.apiVersion) }
        guard let from = cluster.serverVersion ?? versions.max() else {
            throw refuse("the API server version is unknown; pass --server-version")
        }
        if let emulated = cluster.emulatedVersion, emulated.minor != from.minor {
            throw refuse("the API server already emulates \(emulated); finish or roll back that trial upgrade first")
        }
        guard target.minorsAhead(of: from) == 1 else {
            throw refuse(
                """
                a trial upgrade must advance exactly one minor version, but \(target) is not the next minor version \
                after \(from)
                """
            )
        }
        if from < Self.first {
            throw refuse("a trial upgrade requires Kubernetes \(Self.first) or later, but the API server runs \(from)")
        }
        if target.patch == nil {
            throw refuse("a trial upgrade requires a patch version; use --to \(target.major).\(target.minor).PATCH")
        }
        step = EmulatedVersionUpgradePhase(.trial, from: from, to: target)
    }

    /// Changes the plan request so that the upgrade can be rolled back (`--trial`). Only the control plane is upgraded,
    /// and it emulates the old version.
    func apply(to request: inout PlanRequest) throws {
        if let node = servers.first(where: request.skippedNodes.contains) {
            throw CommandError(
                """
                a trial upgrade (--trial) must cover every control-plane node, but the config skips \(node); remove \
                that node from policy.skip
                """
            )
        }
        request.trialPhase = step
        request.nodeNames = servers
    }
}
