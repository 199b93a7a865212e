package import ClusterModel

/// Checks whether the add-ons of a cluster support a Kubernetes minor version.
package struct AddOnCompatibilityCheck: Sendable {
    /// An add-on whose installed release is too old for the target Kubernetes minor version.
    package struct OutdatedAddOn: Hashable, Sendable {
        package var message: String
        package var fix: String
        /// The upgrades that the add-on needs, and when. Empty unless several Kubernetes minor versions were checked.
        package var upgrades: [AddOnUpgrade] = []
    }

    /// A distribution normally keeps its own add-ons within this many Kubernetes minor versions. An older add-on is
    /// probably not upgraded by the distribution.
    private static let usualLagOfDistribution = 3

    private var checked: [(running: RunningAddOn, row: AddOn)] = []
    /// A short description of each recognized add-on.
    private var recognised: [String] = []

    /// Finds the cluster's add-ons that must be checked.
    ///
    /// - Parameter isManaged: True if a provider manages the control plane.
    package init(_ cluster: Cluster, isManaged: Bool, table: AddOnTable = .standard) {
        for running in cluster.upgradeCheckData.addOns.sorted(by: { $0.description < $1.description }) {
            guard let row = table.byName[running.name], isManaged || row.bundled != true else { continue }
            let limit = row.limit(of: running.release)
            if let distribution = Self.distribution(upgrading: running, limit, in: cluster) {
                recognised.append("\(running) (\(distribution.name) upgrades it)")
            } else {
                recognised.append(
                    limit == .unlimited ? "\(running) (no documented maximum Kubernetes version)" : "\(running)"
                )
                checked.append((running, row))
            }
        }
    }

    private static func distribution(
        upgrading addOn: RunningAddOn,
        _ limit: AddOn.MaxKubernetesVersion,
        in cluster: Cluster
    ) -> KubernetesDistribution? {
        guard let distribution = KubernetesDistribution.allCases.first(where: { $0.key == addOn.shippedBy }),
            let present = cluster.nodes.compactMap(\.kubeletVersion).filter({ $0.distribution == distribution }).min()
        else { return nil }
        // The planner's simulation upgrades nodes, but not add-ons. So use the Kubernetes version from before the
        // simulation.
        let firstSimulatedMinor = cluster.upgradeCheckData.simulatedMinorsByNode.values.joined().min()
        let start = min(present.minor, firstSimulatedMinor.map { $0 - 1 } ?? present.minor)
        switch limit {
        case .stated(let minor), .atMost(let minor, _):
            return start - minor > usualLagOfDistribution ? nil : distribution
        case .unlimited, .unknown: return distribution
        }
    }

    /// Lists the recognized add-ons, so that the user can see which ones were checked.
    package var summary: String {
        recognised.isEmpty
            ? "no known add-on images were found, so add-on compatibility was not checked"
            : """
            add-ons recognized from their images: \(recognised.joined(separator: ", ")); other images were not \
            checked
            """
    }

    package func tooOld(for minor: Int) -> [OutdatedAddOn] {
        checked.compactMap { running, row in
            guard let limit = Self.limit(of: running, row), limit.minor < minor else { return nil }
            return OutdatedAddOn(message: limit.text, fix: Self.fix(for: row, to: minor))
        }
    }

    /// Returns the add-ons that are too old for any Kubernetes version in `minors`. Each entry says when to upgrade the
    /// add-on.
    package func tooOld(onTheWayThrough minors: ClosedRange<Int>) -> [OutdatedAddOn] {
        checked.compactMap { running, row in
            guard let release = running.release, let limit = Self.limit(of: running, row),
                limit.minor < minors.upperBound
            else { return nil }
            let due = AddOnUpgradeSchedule(
                of: row,
                installed: release,
                firstUnsupported: limit.minor + 1,
                through: minors
            )
            return OutdatedAddOn(message: "\(limit.text): \(due.dueText)", fix: due.fix, upgrades: due.upgrades)
        }
    }

    /// The newest Kubernetes minor version that the installed release supports, and a sentence that says so. Nil if no
    /// limit is known.
    private static func limit(of running: RunningAddOn, _ row: AddOn) -> (minor: Int, text: String)? {
        let verb = row.tested == true ? "is tested upstream with" : "supports"
        switch row.limit(of: running.release) {
        case .stated(let newest): return (newest, "\(running) \(verb) Kubernetes only up to 1.\(newest)")
        case .atMost(let newest, let later):
            return (
                newest,
                """
                \(running) is older than release \(later), and even that release \(verb) Kubernetes only up to 1.\(newest)
                """
            )
        case .unlimited, .unknown: return nil
        }
    }

    private static func fix(for row: AddOn, to minor: Int) -> String {
        let upgrade = "upgrade \(row.name) first, to a release that supports the target version"
        guard let retirement = row.retirement, let last = row.newestMinor else { return upgrade }
        return last < minor ? retirement : "\(upgrade); \(retirement)"
    }

    /// Returns the add-ons that could not be checked. The compatibility table does not say whether they support this
    /// Kubernetes minor version.
    package func missedChecks(for minor: Int) -> [UpgradeCheckSkippedWarning] {
        checked.compactMap { running, row in
            switch row.limit(of: running.release) {
            case .stated, .unlimited: return nil
            case .atMost(let newest, _) where newest < minor: return nil
            case .atMost, .unknown:
                return UpgradeCheckSkippedWarning(
                    "the add-on \(running)",
                    because: running.release == nil
                        ? "its image tag does not identify a release"
                        : "this version of Evenkeel has no compatibility data for that release",
                    fix: "check which Kubernetes versions the add-on supports: \(row.source)"
                )
            }
        }
    }
}
