package import ClusterModel

/// An upgrade that an add-on needs while the cluster goes through several Kubernetes minor versions.
package struct AddOnUpgrade: Hashable, Sendable, Codable {
    package var addOn: String
    /// The Kubernetes minor version, such as `1.33`, that the add-on does not support without this upgrade.
    package var minor: String
    /// The add-on releases that the user can upgrade to. Empty if no known release supports `minor`.
    package var releases: [String]
    /// True if `releases` do not support the previous Kubernetes minor version. The control plane must then be upgraded
    /// before the add-on.
    package var isAfterControlPlane: Bool

    package var version: Version? { Version(minor) }
}

/// Lists the upgrades of one add-on that a Kubernetes upgrade requires.
struct AddOnUpgradeSchedule {
    private let addOn: AddOn
    private let minors: ClosedRange<Int>
    private(set) var upgrades: [AddOnUpgrade] = []
    /// What the user must do, with one entry for each upgrade.
    private var instructions: [String] = []

    /// Plans as few upgrades of the add-on as possible. Each upgrade picks the release that supports the most upcoming
    /// Kubernetes versions.
    ///
    /// - Parameters:
    ///   - firstUnsupported: the first Kubernetes minor version that the installed release does not support.
    ///   - minors: the Kubernetes minor versions that the control plane goes through.
    init(of addOn: AddOn, installed: Version, firstUnsupported: Int, through minors: ClosedRange<Int>) {
        (self.addOn, self.minors) = (addOn, minors)
        var (installed, minor) = (installed, max(firstUnsupported, minors.lowerBound))
        while minor <= minors.upperBound {
            let supporting = addOn.newerReleases(than: installed, supporting: minor)
            let forBothMinors = supporting.filter { $0.oldestMinor < minor }
            let choices = forBothMinors.isEmpty ? supporting : forBothMinors
            let last = min(choices.map(\.newestMinor).max() ?? minor, minors.upperBound)
            let lasting = choices.filter { $0.newestMinor >= last }
            let upgrade = AddOnUpgrade(
                addOn: addOn.name,
                minor: "1.\(minor)",
                releases: Self.names(of: lasting),
                isAfterControlPlane: forBothMinors.isEmpty && !choices.isEmpty
            )
            upgrades.append(upgrade)
            let others = Self.names(of: choices).filter { !upgrade.releases.contains($0) }
            instructions.append(instruction(for: upgrade, supporting: minor...last, others: others))
            guard let newest = lasting.last else { return }
            (installed, minor) = (newest.release, last + 1)
        }
    }

    /// Names the Kubernetes minor versions at which the add-on must be upgraded.
    var dueText: String {
        let times = upgrades.map { upgrade in
            "\(upgrade.isAfterControlPlane ? "with" : "before") \(upgrade.minor)"
                + (upgrade.version?.minor == minors.lowerBound
                    ? " (the first Kubernetes minor version in this plan)" : "")
        }
        return "the add-on must be upgraded " + times.joined(separator: ", and again ")
    }

    var fix: String {
        let steps = [(false, "beforeFirstNode"), (true, "afterControlPlane")].compactMap { isAfter, point -> String? in
            let due = upgrades.filter { $0.isAfterControlPlane == isAfter && !$0.releases.isEmpty }
            let list = due.map { "\"\($0.minor)\"" }.joined(separator: ", ")
            return due.isEmpty ? nil : "`when: \(point)` and `minors: [\(list)]`"
        }
        let once =
            "to automate this, add a step under `once` in the playbook with "
            + steps.joined(separator: ", and another with ")
        return (instructions + (steps.isEmpty ? [] : [once]) + [addOn.retirement].compactMap(\.self))
            .joined(separator: "; ")
    }

    /// Returns the instruction for one upgrade of the add-on.
    ///
    /// - Parameter others: releases that also work, but must be upgraded again sooner.
    private func instruction(for upgrade: AddOnUpgrade, supporting span: ClosedRange<Int>, others: [String]) -> String {
        if upgrade.releases.isEmpty {
            return """
                postpone the upgrade to Kubernetes \(upgrade.minor) until a compatible release of the add-on is \
                listed at \(addOn.source) (none is known yet)
                """
        }
        let (releases, previous) = (upgrade.releases.joined(separator: " or "), "1.\(span.lowerBound - 1)")
        if upgrade.isAfterControlPlane {
            return "upgrade the add-on to release \(releases) once the control plane is at Kubernetes \(upgrade.minor) "
                + "(no known release supports both that Kubernetes version and \(previous))"
        }
        let shorter =
            others.isEmpty
            ? "" : "; release \(others.joined(separator: " or ")) also works, but would need another upgrade sooner"
        return """
            before upgrading to Kubernetes \(upgrade.minor), upgrade the add-on to release \(releases) (supports \
            Kubernetes \(previous) to 1.\(span.upperBound)\(shorter))
            """
    }

    /// The names of the releases. A patch release is omitted if its whole minor release is listed too.
    private static func names(of rows: [AddOn.VersionCompatibility]) -> [String] {
        let whole = rows.map(\.release).filter { $0.patch == nil }
        return rows.filter { row in
            row.release.patch == nil || !whole.contains { $0.minorsAhead(of: row.release) == 0 }
        }.map(\.name)
    }
}
