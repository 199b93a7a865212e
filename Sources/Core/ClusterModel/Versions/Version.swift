/// A Kubernetes release, as `v1.35.4`, `1.36` or `v1.33.1+k3s1`.
package struct Version: Hashable, Sendable, Comparable, CustomStringConvertible {
    package var major: Int
    package var minor: Int
    /// The patch number. Nil if the version names only a minor release, such as `1.36`.
    package var patch: Int?
    /// The text after the number, such as `+rke2r1`, `-eks-036c24b` or `-rc.1`. Usually empty.
    package var suffix: String

    package init(major: Int, minor: Int, patch: Int? = nil, suffix: String = "") {
        self.major = major
        self.minor = minor
        self.patch = patch
        self.suffix = suffix
    }

    /// Parses a version, with or without a leading `v`.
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

    /// Orders versions by number. For equal numbers, `-rc.1` comes before the final release, and `+k3s1` before
    /// `+k3s2`.
    package static func < (left: Version, right: Version) -> Bool {
        let (one, other) = ((left.major, left.minor, left.patch ?? 0), (right.major, right.minor, right.patch ?? 0))
        if one != other { return one < other }
        if let before = left.preRelease { return right.preRelease.map { before < $0 } ?? true }
        guard let before = left.release, let after = right.release else { return false }
        return before.vendor == after.vendor && before.number < after.number
    }

    /// Whether this version matches `target`. Parts that `target` omits are ignored: the target `1.36` matches any
    /// patch number and any suffix.
    package func satisfies(_ target: Version) -> Bool {
        guard major == target.major, minor == target.minor, target.patch == nil || patch == target.patch else {
            return false
        }
        if target.patch != nil, preRelease != target.preRelease { return false }
        // The suffix may lack the target's build number. For example, the k0s release `+k0s.1` has a kubelet that
        // reports only `+k0s`.
        return target.suffix.isEmpty || suffix == target.suffix
            || !suffix.isEmpty && target.suffix.hasPrefix("\(suffix).")
    }

    /// True if this version is `target`, or a later patch release of the same minor version.
    package func reaches(_ target: Version) -> Bool {
        satisfies(target)
            || (major, minor) == (target.major, target.minor) && target < self && !conflictsWithDistribution(of: target)
    }

    /// Whether this version is certainly older than `target`. If either has no patch number, only the minors are
    /// compared.
    package func isBehind(_ target: Version) -> Bool {
        patch == nil || target.patch == nil ? target.hasLaterMinor(than: self) : self < target
    }

    /// How many minors this version is ahead of `other`. Nil if the major versions differ.
    package func minorsAhead(of other: Version) -> Int? {
        major == other.major ? minor - other.minor : nil
    }

    package func hasLaterMinor(than other: Version) -> Bool { (major, minor) > (other.major, other.minor) }
}

extension Version {
    /// The suffixes of vendors that publish several numbered builds of one Kubernetes version, as in `+k3s1` and
    /// `+k3s2`.
    private static let numberedVendorSuffixes = ["+k3s", "+rke2r", "+k0s.", "+vmware.", "-gke.", "-aliyun.", "-tke."]

    /// The stage and number of a pre-release such as `-rc.1`. Nil for a final release.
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
