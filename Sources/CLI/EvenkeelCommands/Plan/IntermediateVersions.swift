import ClusterModel
import Planning
import Support

/// The patches of the minors on an upgrade's way, as `--through` names them.
struct IntermediateVersions {
    /// As they were typed.
    private let texts: [String]
    /// The oldest first.
    let versions: [Version]

    /// - Throws: ``Ports/Objection`` for what is no patch on the way to `target`.
    init(_ texts: [String], before target: Version) throws {
        var found: [Version] = []
        for text in texts {
            func refuse(_ reason: String) -> UserError { UserError("--through \(text): \(reason)", isUsage: true) }
            guard let stop = Version(text), stop.patch != nil else {
                throw refuse("is not a version with a patch: write it as 1.35.6")
            }
            guard stop.major == target.major, stop.minor < target.minor else {
                throw refuse("is not a minor version before \(target): remove this option")
            }
            if let other = found.first(where: { $0.minor == stop.minor }) {
                throw refuse(
                    "the upgrade passes through v\(stop.major).\(stop.minor) once, and \(other) is named already"
                )
            }
            found.append(stop)
        }
        (self.texts, versions) = (texts, found.sorted())
    }

    /// Says that workers are drained more often than the skew policy of Kubernetes asks for. Nil where they are not.
    static func noteOnWorkers(of request: PlanRequest, in cluster: Cluster) -> String? {
        var shorter = request
        shorter.skipsMinors = true
        let drains = [request, shorter].map {
            UpgradePath(of: $0, in: cluster)?.hops.map(\.workers.count).reduce(0, +) ?? 0
        }
        guard drains[0] > drains[1] else { return nil }
        return "workers go through every minor, as \(cluster.skewPolicy.name) supports nothing else: "
            + "\(drains[0]) drains; with --skip-minors \(drains[1])"
    }

    /// Names stops that no node makes: one that has a minor already does not get another patch of it on the way. Nil where
    /// there are none.
    func note(on request: PlanRequest, in cluster: Cluster) -> String? {
        guard let path = UpgradePath(of: request, in: cluster), !path.hops.isEmpty else { return nil }
        let unused = texts.filter { text in Version(text).map(path.unusedIntermediateVersions.contains) ?? false }
        if unused.isEmpty { return nil }
        let hopVersions = path.hops.map { "\($0.version)" }.joined(separator: ", ")
        let options = unused.map { "--through \($0)" }.joined(separator: " ")
        return "\(options): no node stops there (the upgrade passes through \(hopVersions))"
    }
}
