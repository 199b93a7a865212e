import Yams

/// A YAML mapping whose keys are validated: each is text and occurs only once.
struct YAMLMapping {
    struct Entry {
        let key: YAMLValueWithLocation
        let name: String
        let value: YAMLValueWithLocation
    }

    let node: YAMLValueWithLocation
    let entries: [Entry]

    /// The value of a key; nil where it is missing or empty.
    subscript(key: String) -> YAMLValueWithLocation? {
        guard let value = entries.first(where: { $0.name == key })?.value, !value.isNull else { return nil }
        return value
    }

    /// True if the key is present, with or without a value.
    func has(_ key: String) -> Bool {
        entries.contains { $0.name == key }
    }

    /// The value of a required key. Reports a problem if the key is missing.
    func required(_ key: String) -> YAMLValueWithLocation? {
        if !has(key) || (node.report.emptyValue == .absent && self[key] == nil) {
            return node.reportProblem("`\(key)` is missing")
        }
        return self[key]
    }
}

extension YAMLValueWithLocation {
    /// With more unknown keys, the user has probably passed the wrong file. Evenkeel then reports one error for all of
    /// them. Misspelled keys do not count as unknown.
    private static let maxUnknownKeys = 3

    /// Reads a mapping that allows only the keys of its schema.
    func fields() -> YAMLMapping? { mapping(keys: schema?.properties.keys.sorted() ?? []) }

    /// Reads a mapping that allows only these keys. Other keys are reported and dropped. At the top of a document, keys
    /// that begin with `x-` are ignored, so that they can hold anchors.
    func mapping(keys known: [String]) -> YAMLMapping? {
        guard let all = mapping(of: SpellingSuggestion.list(known, last: "and"))?.entries else { return nil }
        let written = all.filter { !path.isEmpty || !$0.name.hasPrefix("x-") }
        func nearest(_ entry: YAMLMapping.Entry) -> String? { SpellingSuggestion.nearest(to: entry.name, in: known) }
        let unknownEntries = written.filter { !known.contains($0.name) && nearest($0) == nil }
        if let first = unknownEntries.first, unknownEntries.count > Self.maxUnknownKeys {
            return first.key.reportProblem(
                "`\(first.name)` and \(unknownEntries.count - 1) other keys are unknown, so this may be the wrong file",
                fix: "valid keys: \(known.joined(separator: ", "))"
            )
        }
        let entries = written.filter { entry in
            if known.contains(entry.name) { return true }
            let nearest = nearest(entry)
            let fix = nearest.map { "did you mean `\($0)`?" } ?? "valid keys: \(known.joined(separator: ", "))"
            entry.key.reportProblem("unknown key `\(entry.name)`", fix: fix)
            return false
        }
        for entry in entries where entry.value.isNull && report.emptyValue == .refused {
            entry.key.reportProblem("`\(entry.name)` has no value", fix: "set a value, or remove the key")
        }
        return YAMLMapping(node: self, entries: entries)
    }

    /// Reads a mapping with arbitrary keys.
    func mapping(of what: String) -> YAMLMapping? {
        guard case .mapping(let mapping) = node else {
            return reportProblem("expected a mapping with \(what), found \(valueDescription)")
        }
        var entries: [YAMLMapping.Entry] = []
        var names: Set<String> = []
        for (keyNode, valueNode) in mapping {
            let key = YAMLValueWithLocation(node: keyNode, path: path, report: report)
            guard let name = keyNode.scalar?.string else {
                key.reportProblem("a key must be a string, found \(key.valueDescription)")
                continue
            }
            guard names.insert(name).inserted else {
                key.reportProblem("duplicate key `\(name)`", fix: "remove one of them")
                continue
            }
            let child = path.isEmpty ? name : "\(path).\(name)"
            let value = YAMLValueWithLocation(node: valueNode, path: child, report: report, schema: schema?[name])
            let located = YAMLValueWithLocation(node: keyNode, path: child, report: report)
            entries.append(YAMLMapping.Entry(key: located, name: name, value: value))
        }
        return YAMLMapping(node: self, entries: entries)
    }
}
