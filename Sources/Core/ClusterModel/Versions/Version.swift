/// A Kubernetes release, as `v1.35.4`, `1.36` or `v1.33.1+k3s1`.
package struct Version: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var major: Int
    package var minor: Int
    /// Nil where only a minor is named (`1.36`).
    package var patch: Int?
    /// What follows the number, with its sign, as `+rke2r1`, `-eks-036c24b` or `-rc.1`; empty for most.
    package var suffix: String

    package init(major: Int, minor: Int, patch: Int? = nil, suffix: String = "") {
        self.major = major
        self.minor = minor
        self.patch = patch
        self.suffix = suffix
    }

    /// Reads a version as it is written anywhere, with or without the `v`.
    package init?(_ text: some StringProtocol) {
        let plain = text.hasPrefix("v") ? text.dropFirst() : text[...]
        let core = plain.prefix { $0 != "+" && $0 != "-" }
        let parts = core.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2 || parts.count == 3 else { return nil }
        guard let major = Int(parts[0]), let minor = Int(parts[1]), major >= 0, minor >= 0 else { return nil }
        self.init(major: major, minor: minor, suffix: String(plain[core.endIndex...]))
        if parts.count == 3 {
            guard let patch = Int(parts[2]), patch >= 0 else { return nil }
            self.patch = patch
        }
    }

    package var description: String {
        (patch.map { "v\(major).\(minor).\($0)" } ?? "v\(major).\(minor)") + suffix
    }

    /// Releases of one vendor order by their number; what else vendors add (mostly a hash) makes nothing newer or older.
    package static func < (left: Version, right: Version) -> Bool {
        let (one, other) = ((left.major, left.minor, left.patch ?? 0), (right.major, right.minor, right.patch ?? 0))
        if one != other { return one < other }
        if let before = left.preRelease { return right.preRelease.map { before < $0 } ?? true }
        guard let before = left.release, let after = right.release else { return false }
        return before.vendor == after.vendor && before.number < after.number
    }

    /// Whether a component of this version is what `target` asks for; a target without a patch, or without a vendor's part,
    /// takes any.
    package func satisfies(_ target: Version) -> Bool {
        guard major == target.major, minor == target.minor, target.patch == nil || patch == target.patch else {
            return false
        }
        if target.patch != nil, preRelease != target.preRelease { return false }
        // The kubelets of k0s leave out the number of the release: `+k0s` for `+k0s.1`.
        return target.suffix.isEmpty || suffix == target.suffix
            || !suffix.isEmpty && target.suffix.hasPrefix("\(suffix).")
    }

    /// Whether a component of this version needs nothing to be what `target` asks for: it is that, or a later patch of it.
    package func reaches(_ target: Version) -> Bool {
        satisfies(target)
            || (major, minor) == (target.major, target.minor) && target < self && !cannotBecome(target)
    }

    /// Whether it comes before `target` for certain: where one of them names only a minor, the patch tells nothing.
    func isBehind(_ target: Version) -> Bool {
        patch == nil || target.patch == nil ? target.hasLaterMinor(than: self) : self < target
    }

    /// How many minors `self` lies ahead of `other`; nil over a change of the major.
    package func minorsAhead(of other: Version) -> Int? {
        major == other.major ? minor - other.minor : nil
    }

    /// Whether its minor comes after that of `other`.
    package func hasLaterMinor(than other: Version) -> Bool { (major, minor) > (other.major, other.minor) }
}

extension Version {
    /// Vendors that count their releases of one Kubernetes version.
    private static let numberedVendorSuffixes = ["+k3s", "+rke2r", "+k0s.", "+vmware.", "-gke.", "-aliyun.", "-tke."]

    /// Of a version that comes before its release, as `-rc.1`: its stage and number, in their order. Nil for releases.
    private var preRelease: PreRelease? {
        for (stage, name) in ["-alpha.", "-beta.", "-rc."].enumerated() where suffix.hasPrefix(name) {
            return PreRelease(
                stage: stage,
                number: Int(suffix.dropFirst(name.count).prefix(while: \.isWholeNumber)) ?? 0
            )
        }
        return nil
    }

    private struct PreRelease: Comparable {
        var stage: Int
        var number: Int

        static func < (left: Self, right: Self) -> Bool { (left.stage, left.number) < (right.stage, right.number) }
    }

    private var release: (vendor: String, number: Int)? {
        guard let vendor = Self.numberedVendorSuffixes.first(where: suffix.hasPrefix) else { return nil }
        return Int(suffix.dropFirst(vendor.count).prefix(while: \.isWholeNumber)).map { (vendor, $0) }
    }
}
