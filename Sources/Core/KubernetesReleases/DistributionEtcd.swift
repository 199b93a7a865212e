import ClusterModel

/// The etcd that a release of k3s, RKE2 or k0s brings. These can change etcd's minor version in a patch release.
struct DistributionEtcd {
    /// The release has this etcd or a later one.
    var oldest: Version
    /// The release has no later minor of etcd than this. Nil if the release is newer than the table.
    var newest: Version?

    /// The first and the last release of a range, and the oldest etcd in it. A new range begins where etcd gets another
    /// minor, or a patch that `kubernetes.json` asks for. Releases between two ranges are unknown.
    private static let table: [KubernetesDistribution: [(first: String, last: String, etcd: String)]] = [
        // The sources are the release notes, and k3s#13485 and #14183.
        .k3s: [
            ("1.22.0", "1.32.11+k3s2", "3.5.0"), ("1.32.11+k3s3", "1.32.13", "3.5.26"),
            ("1.33.0", "1.33.7+k3s2", "3.5.21"), ("1.33.7+k3s3", "1.33.10", "3.5.26"), ("1.33.13", "1.33.13", "3.6.12"),
            ("1.34.0", "1.36.2", "3.6.4"),
        ],
        // The source is `scripts/version.sh` at the tags of rancher/rke2.
        .rke2: [
            ("1.22.0", "1.32.11+rke2r1", "3.5.0"), ("1.32.11+rke2r2", "1.32.13", "3.5.26"),
            ("1.33.0", "1.33.7+rke2r1", "3.5.21"), ("1.33.7+rke2r2", "1.33.10", "3.5.26"),
            ("1.33.11", "1.33.13", "3.6.7"), ("1.34.0", "1.36.3", "3.6.4"),
        ],
        // The source is `embedded-bins/Makefile.variables` at the tags of k0sproject/k0s. The builds `+k0s.1` of 1.32.12
        // and 1.33.8 have 3.5.27 too, but a cluster does not show its build.
        .k0s: [
            ("1.22.0", "1.32.12", "3.5.0"), ("1.32.13", "1.32.13", "3.5.27"), ("1.33.0", "1.33.8", "3.5.21"),
            ("1.33.9", "1.33.13", "3.5.27"), ("1.34.0", "1.36.3", "3.6.5"),
        ],
    ]

    private static func rows(
        of distribution: KubernetesDistribution
    ) -> [(first: Version, last: Version, etcd: Version)] {
        table[distribution, default: []].compactMap { row in
            guard let first = Version(row.first), let last = Version(row.last) else { return nil }
            return Version(row.etcd).map { (first, last, $0) }
        }
    }

    /// Returns nil unless the release is of k3s, RKE2 or k0s. For `v1.33+k3s`, the result covers all patches of 1.33.
    init?(of release: Version) {
        let rows = release.distribution.map(Self.rows) ?? []
        let fitting = rows.filter { !release.isBehind($0.first) && !$0.last.isBehind(release) }
        guard let before = fitting.first ?? rows.last(where: { $0.last < release }) else { return nil }
        let after = fitting.last ?? rows.first { release < $0.first && $0.first.minor == release.minor }
        (oldest, newest) = (before.etcd, after?.etcd)
    }

    /// Names the latest range of releases that have this patch of etcd or a later one, and not its next minor.
    static func releases(of distribution: KubernetesDistribution, reaching etcd: Version) -> String? {
        rows(of: distribution).last { $0.etcd.reaches(etcd) }.map { "\($0.first) to \($0.last)" }
    }
}
