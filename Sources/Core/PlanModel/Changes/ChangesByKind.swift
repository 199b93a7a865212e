/// The kinds of machines that get a playbook, each with its package versions. Sites tell each other this value.
package struct ChangesByKind: Hashable, Sendable {
    /// For each kind: the ``PackageUpdate/target`` of each update.
    package let targets: [String: Set<String>]

    package init(_ targets: [String: Set<String>] = [:]) { self.targets = targets }

    package func union(_ other: ChangesByKind) -> ChangesByKind {
        ChangesByKind(targets.merging(other.targets) { $0.union($1) })
    }

    /// Returns the kinds that `tested` lacks, and the versions that it lacks for the other kinds.
    package func subtracting(_ tested: ChangesByKind) -> ChangesByKind {
        ChangesByKind(
            targets.reduce(into: [:]) { rest, entry in
                let missing = entry.value.subtracting(tested.targets[entry.key] ?? [])
                if tested.targets[entry.key] == nil || !missing.isEmpty { rest[entry.key] = missing }
            }
        )
    }
}

extension ChangesByKind: Codable {
    package init(from decoder: any Decoder) throws { targets = try [String: Set<String>](from: decoder) }

    /// The versions are sorted, so that an unchanged report has the same text.
    package func encode(to encoder: any Encoder) throws { try targets.mapValues { $0.sorted() }.encode(to: encoder) }
}
