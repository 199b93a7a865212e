/// The package versions that machines get in place of newer ones, because other machines have tested them.
package struct PreferredVersions: Hashable, Sendable {
    private let tested: ChangesByKind
    private let planned: ChangesByKind?

    /// - Parameter planned: what an earlier plan for these machines has listed. If it is given, an update that has
    ///   appeared since then waits, unless it is tested. One that was there before is no newer update: it shows that
    ///   the machines differ from those that have tested.
    package init(_ tested: ChangesByKind, since planned: ChangesByKind? = nil) {
        (self.tested, self.planned) = (tested, planned)
    }

    /// True if the packages that ``targets(for:)`` does not name stay as they are.
    package var excludesOthers: Bool { planned != nil }

    /// The ``PackageUpdate/target`` of each version for this kind of machine. A new kind takes those of all others.
    package func targets(for kind: String) -> [String] {
        func name(_ target: String) -> Substring { target.prefix { $0 != " " } }
        let known = tested.targets[kind] ?? Set(tested.targets.values.joined())
        let names = Set(known.map(name))
        return known.union((planned?.targets[kind] ?? []).filter { !names.contains(name($0)) }).sorted()
    }
}
