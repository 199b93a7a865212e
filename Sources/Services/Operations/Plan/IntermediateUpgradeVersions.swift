package import ClusterModel
import PlanModel
import Planning
import Support

/// The intermediate versions of an upgrade over several minor versions, from the option `--through`. For example, an
/// upgrade from 1.33 to 1.35 might install 1.34.2 first.
package struct IntermediateUpgradeVersions {
    /// The versions as the user typed them.
    private let texts: [String]
    /// The parsed versions, the oldest first.
    let versions: [Version]

    /// Parses the `--through` versions. Each must be a full version such as `1.34.2`, of an older minor version than
    /// `target`.
    package init(_ texts: [String], before target: Version) throws {
        var found: [Version] = []
        for text in texts {
            func refuse(_ reason: String) -> UserError { UserError("--through \(text): \(reason)", isUsageError: true) }
            guard let stop = Version(text), stop.patch != nil else {
                throw refuse("the patch version is missing; use a full version such as 1.35.6")
            }
            guard stop.major == target.major, stop.minor < target.minor else {
                throw refuse(
                    """
                    this version must be from an earlier minor release than the target (\(target)); remove this option
                    """
                )
            }
            if let other = found.first(where: { $0.minor == stop.minor }) {
                throw refuse(
                    "only one v\(stop.major).\(stop.minor) patch release is allowed, and \(other) is already specified"
                )
            }
            found.append(stop)
        }
        (self.texts, versions) = (texts, found.sorted())
    }

    /// Suggests `--skip-minors` if workers would need fewer drains by skipping intermediate versions.
    static func skipMinorsHint(for request: PlanRequest, in cluster: Cluster) -> String? {
        var shorter = request
        shorter.skipsMinors = true
        let drains = [request, shorter].map {
            UpgradePath(of: $0, in: cluster)?.versionSteps.map(\.workers.count).reduce(0, +) ?? 0
        }
        guard drains[0] > drains[1] else { return nil }
        return
            "workers are upgraded one minor version at a time, the only path that \(cluster.skewPolicy.name) supports "
            + "(\(drains[0]) drains). --skip-minors reduces this to \(drains[1]) drains, but that path is "
            + "unsupported"
    }

    /// Lists the `--through` versions that no node will install; nil if there are none. For example, a node on 1.34.1
    /// skips 1.34.2 on its way to 1.35.
    func unusedVersionsNote(for request: PlanRequest, in cluster: Cluster) -> String? {
        guard let path = UpgradePath(of: request, in: cluster), !path.versionSteps.isEmpty else { return nil }
        let unused = texts.filter { text in Version(text).map(path.unusedIntermediateVersions.contains) ?? false }
        if unused.isEmpty { return nil }
        let hopVersions = path.versionSteps.map { "\($0.version)" }.joined(separator: ", ")
        let options = unused.map { "--through \($0)" }.joined(separator: " ")
        return "ignoring \(options): not on the upgrade path (\(hopVersions))"
    }
}
