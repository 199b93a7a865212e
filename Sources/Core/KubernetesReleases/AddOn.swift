import ClusterModel

/// A program beside Kubernetes, and with which versions of it each of its releases works, as its makers state: a row of
/// `add-ons.json`.
package struct AddOn: Hashable, Sendable, Decodable {
    package var name: String
    /// Repositories of the image whose tag is its release, without their registry. A name without a slash is distinctive enough
    /// to be recognised in any folder of a mirror.
    package var images: [String]
    /// By distribution, as `rke2`: the repositories of the copy that it installs and upgrades by itself.
    package var shipped: [String: [String]]?
    /// The makers say what they have tested, and not what they support.
    package var tested: Bool?
    /// A managed control plane leaves it to its users; elsewhere it comes with the control plane.
    package var bundled: Bool?
    /// By release, as `3.28`: the minors of Kubernetes, as `1.27-1.30`, or `-1.30` where no oldest one is stated. Empty if the
    /// makers never state a newest one.
    package var releases: [String: String]
    /// The makers state no newest Kubernetes for this release and later ones.
    package var noLimitFrom: String?
    /// The advice for users of an add-on that gets no more releases; nil while it is maintained.
    package var retired: String?
    /// The page that states it.
    package var source: String

    /// What the makers state about the newest Kubernetes for a release.
    enum MaxKubernetesVersion: Hashable {
        case stated(minor: Int)
        /// Only a later release has a row. The older one is taken to reach no further.
        case atMost(minor: Int, ofRelease: String)
        case unlimited
        case unknown
    }

    private struct Row {
        var name: String
        var release: Version
        var newestMinor: Int
    }

    /// Releases are compared as numbers, because some makers write `25.02`.
    private var rows: [Row] {
        releases.compactMap { name, minors in
            guard let release = Version(name), let newest = minors.split(separator: "-").last.flatMap({ Version($0) })
            else { return nil }
            return Row(name: name, release: release, newestMinor: newest.minor)
        }
    }

    /// The newest minor of Kubernetes that any release works with.
    var newestMinor: Int? { rows.map(\.newestMinor).max() }

    func limit(of release: Version?) -> MaxKubernetesVersion {
        if releases.isEmpty { return .unlimited }
        guard let release else { return .unknown }
        if let first = noLimitFrom.flatMap({ Version($0) }), !first.hasLaterMinor(than: release) { return .unlimited }
        let rows = rows
        let ofMinor = rows.filter { $0.release.minorsAhead(of: release) == 0 }
        let own = ofMinor.first { $0.release.patch == release.patch } ?? ofMinor.first { $0.release.patch == nil }
        if let own { return .stated(minor: own.newestMinor) }
        let later = rows.filter { release < $0.release }
        let next = later.min { ($0.release, $0.name) < ($1.release, $1.name) }
        return next.map { .atMost(minor: $0.newestMinor, ofRelease: $0.name) } ?? .unknown
    }
}
