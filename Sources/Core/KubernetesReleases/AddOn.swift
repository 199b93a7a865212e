import ClusterModel

/// A third-party add-on, with the Kubernetes versions that each of its releases supports. One entry of `add-ons.json`.
package struct AddOn: Hashable, Sendable, Decodable {
    package var name: String
    /// The add-on's image repositories, without the registry. Their tag gives the add-on's version.
    ///
    /// A name without a slash matches under any path, because registry mirrors might change the path.
    package var images: [String]
    /// The image repositories of the add-on's copies that distributions ship. The key is the distribution, such as
    /// `rke2`.
    package var shipped: [String: [String]]?
    /// True if the maintainers list tested versions instead of supported versions.
    package var tested: Bool?
    /// True if the add-on is normally installed with the control plane. Evenkeel checks such an add-on only on
    /// provider-managed control planes.
    package var bundled: Bool?
    /// The Kubernetes versions that each add-on release supports, as in `"3.28": "1.27-1.30"`. `-1.30` means no lower
    /// limit. Empty if no upper limits are published.
    package var releases: [String: String]
    /// This add-on release and all later ones have no stated maximum Kubernetes version.
    package var noLimitFrom: String?
    /// The advice for users of an add-on that gets no more releases; nil while it is maintained.
    package var retired: String?
    /// The URL of the compatibility page.
    package var source: String

    /// The newest Kubernetes version that a release supports.
    enum MaxKubernetesVersion: Hashable {
        case stated(minor: Int)
        /// The table does not list this add-on release. As an estimate, `minor` is taken from the next newer release,
        /// `ofRelease`.
        case atMost(minor: Int, ofRelease: String)
        case unlimited
        case unknown
    }

    struct VersionCompatibility {
        var name: String
        var release: Version
        /// 0 if the maintainers state no lower limit.
        var oldestMinor: Int
        var newestMinor: Int
    }

    /// The entries of `releases` with parsed version numbers. Releases are compared as numbers, not as text, because
    /// some projects write leading zeros, as in `25.02`.
    private var rows: [VersionCompatibility] {
        releases.compactMap { name, minors in
            guard let release = Version(name), let newest = minors.split(separator: "-").last.flatMap({ Version($0) })
            else { return nil }
            let oldest = Version(minors.prefix { $0 != "-" })?.minor ?? 0
            return VersionCompatibility(name: name, release: release, oldestMinor: oldest, newestMinor: newest.minor)
        }
    }

    /// The newest Kubernetes minor version that any release of the add-on supports.
    var newestMinor: Int? { rows.map(\.newestMinor).max() }

    /// The message for users of an add-on that gets no more releases; nil while it is maintained.
    var retirement: String? {
        guard let retired, let last = newestMinor else { return nil }
        return "\(name) is retired, and even its final release supports Kubernetes only up to 1.\(last); \(retired)"
    }

    /// The releases that are newer than `installed` and support this Kubernetes minor version, the oldest first.
    func newerReleases(than installed: Version, supporting minor: Int) -> [VersionCompatibility] {
        var known = rows
        if let noLimitFrom, let first = Version(noLimitFrom) {
            let name = "\(noLimitFrom) and later"
            known.append(VersionCompatibility(name: name, release: first, oldestMinor: 0, newestMinor: .max))
        }
        return known.filter { row in
            // A version without a patch number, such as `1.2`, means the newest `1.2.x`.
            let isNewer =
                row.release.patch == nil ? !installed.hasLaterMinor(than: row.release) : installed < row.release
            return isNewer && row.oldestMinor <= minor && minor <= row.newestMinor
        }.sorted { ($0.release, $0.name) < ($1.release, $1.name) }
    }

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
