import Yams

/// A mapping whose keys were checked: each is text and stands there once.
struct YAMLMapping {
    struct Entry {
        let key: LocatedYAML
        let name: String
        let value: LocatedYAML
    }

    let place: LocatedYAML
    let entries: [Entry]

    /// The value of a key; nil where it is missing or empty.
    subscript(key: String) -> LocatedYAML? {
        guard let value = entries.first(where: { $0.name == key })?.value, !value.isNull else { return nil }
        return value
    }

    /// Whether the key stands there, with or without a value.
    func has(_ key: String) -> Bool {
        entries.contains { $0.name == key }
    }

    /// The value of a key that must be there.
    func required(_ key: String) -> LocatedYAML? {
        if !has(key) || (place.report.emptyValue == .absent && self[key] == nil) {
            return place.complain("`\(key)` is missing")
        }
        return self[key]
    }
}

extension LocatedYAML {
    /// More keys than this that resemble none of the known ones are not slips: somebody has named another file.
    private static let mostStrangers = 3

    /// A mapping that may hold only these keys; others are reported and left out.
    func mapping(keys known: [String]) -> YAMLMapping? {
        guard let mapping = mapping(of: SpellingSuggestion.list(known, last: "and")) else { return nil }
        func nearest(_ entry: YAMLMapping.Entry) -> String? { SpellingSuggestion.nearest(to: entry.name, in: known) }
        let strangers = mapping.entries.filter { !known.contains($0.name) && nearest($0) == nil }
        if let first = strangers.first, strangers.count > Self.mostStrangers {
            return first.key.complain(
                "`\(first.name)` and \(strangers.count - 1) other keys are unknown: is it the right file?",
                fix: "known here: \(known.joined(separator: ", "))"
            )
        }
        let entries = mapping.entries.filter { entry in
            if known.contains(entry.name) { return true }
            let nearest = nearest(entry)
            let fix = nearest.map { "did you mean `\($0)`?" } ?? "known here: \(known.joined(separator: ", "))"
            entry.key.complain("unknown key `\(entry.name)`", fix: fix)
            return false
        }
        for entry in entries where entry.value.isNull && report.emptyValue == .refused {
            entry.key.complain("`\(entry.name)` has no value", fix: "give it one, or take the key out")
        }
        return YAMLMapping(place: self, entries: entries)
    }

    /// A mapping whose keys the operator chooses.
    func mapping(of what: String) -> YAMLMapping? {
        guard case .mapping(let mapping) = node else {
            return complain("expected a mapping with \(what), found \(kind)")
        }
        var entries: [YAMLMapping.Entry] = []
        for (keyNode, valueNode) in mapping {
            let key = LocatedYAML(node: keyNode, path: path, report: report)
            guard let name = keyNode.scalar?.string else {
                key.complain("a key must be text, found \(key.kind)")
                continue
            }
            guard !entries.contains(where: { $0.name == name }) else {
                key.complain("`\(name)` is given twice", fix: "keep one")
                continue
            }
            let child = path.isEmpty ? name : "\(path).\(name)"
            let value = LocatedYAML(node: valueNode, path: child, report: report)
            let located = LocatedYAML(node: keyNode, path: child, report: report)
            entries.append(YAMLMapping.Entry(key: located, name: name, value: value))
        }
        return YAMLMapping(place: self, entries: entries)
    }
}
