import ClusterModel

/// Replaces user-defined names with aliases. The same name gets the same alias everywhere.
///
/// Names are replaced word by word, because one name often contains another. For example, a static pod's name contains
/// the node's name. Aliases sort in the same order as the names, because the planner orders otherwise equal choices by
/// name.
///
/// First pass all names to this object, so that it collects them. Then call `assignAliases`.
final class NameAnonymizer {
    /// A cache of the alias of each full name.
    private var names: [String: String] = [:]
    private var words: [String: String] = [:]
    private var unknownWords: Set<String> = []
    private var numberedKeys: Set<String> = []
    private var orderedPods: Set<String> = []
    private var resources: Set<String> = []

    /// Excludes the numeric values of this label from anonymization, because a selector compares the values with `Gt`
    /// or `Lt`.
    func keepNumbers(of key: String) { numberedKeys.insert(key) }

    /// Marks an extended resource name, so that it is not anonymized as a taint key. Admission gives a pod that
    /// requests the resource a toleration with this key. The taint must still match that toleration.
    func keepKey(ofResource name: String) { if name.contains("/") { resources.insert(name) } }

    /// Excludes the ordinal in the name of a StatefulSet's pod from anonymization. The ordinal decides the pod's
    /// eviction order and the revision of its replacement.
    func keepNumber(ofPod name: String) { orderedPods.insert(name) }

    /// The aliases of all whole names, and of all single words in these names. The words are included because a message
    /// may contain only part of a name.
    var all: [String: String] { words.merging(names.filter { $0.key != $0.value }) { $1 } }

    /// Assigns an alias to each collected word.
    func assignAliases() {
        let sorted = unknownWords.sorted()
        var width = max(3, String(sorted.count).count)
        repeat {
            words = AnonymousNameGenerator.aliases(of: sorted, width: width)
            width += 1
        } while !unknownWords.isDisjoint(with: words.values)
        unknownWords = []
        names = [:]
    }

    func name(_ text: String) -> String {
        if let known = names[text] { return known }
        let alias = NamesExemptFromAnonymization.contains(text) ? text : translate(text)
        names[text] = alias
        return alias
    }

    private func translate(_ text: String) -> String {
        let start = NamesExemptFromAnonymization.keptPrefix(of: text)
        var alias = String(start)
        var rest = text[start.endIndex...]
        while let first = rest.first {
            if let program = ComponentRequiredForDrain.publicName(atStartOf: rest) {
                alias += program
                rest = rest.dropFirst(program.count)
                continue
            }
            let word = rest.prefix { $0.isLetter || $0.isNumber }
            if word.isEmpty { alias.append(first) } else { alias += self.alias(of: word, in: text) }
            rest = rest.dropFirst(max(word.count, 1))
        }
        return alias
    }

    private func alias(of word: Substring, in text: String) -> String {
        let isNumber = word.allSatisfy(\.isWholeNumber) && orderedPods.contains(String(text[..<word.endIndex]))
        let word = String(word)
        if isNumber || NamesExemptFromAnonymization.words.contains(word) { return word }
        if let alias = words[word] { return alias }
        unknownWords.insert(word)
        return word
    }
}

// MARK: Names that contain a location

extension NameAnonymizer {
    /// Anonymizes a label, taint or topology key. Keys that Kubernetes and common tools define are kept.
    func key(_ key: String) -> String {
        if WellKnownMetadataKeys.contains(key) || resources.contains(key) { return key }
        guard let slash = key.firstIndex(of: "/"),
            WellKnownMetadataKeys.userNamedDomains.contains(String(key[..<slash]))
        else {
            return name(key)
        }
        return String(key[...slash]) + name(String(key[key.index(after: slash)...]))
    }

    func value(_ text: String, of key: String) -> String {
        let isNumber = numberedKeys.contains(key) && Int(text) != nil
        if isNumber || NamesExemptFromAnonymization.keysOfPlainValues.contains(key) { return text }
        let end = NamesExemptFromAnonymization.keptSuffix(of: text, labelled: key)
        return end.isEmpty ? name(text) : name(String(text.dropLast(end.count))) + end
    }

    func annotation(_ text: String, of key: String) -> String {
        if key == JobFailureRules.failuresAnnotation { return text }
        if key == KuredLock.annotation { return AnnotationAllowlist.lock(on: KuredLock.nodes(in: text).map(name)) }
        // The value of a hold annotation (`evenkeel.io/hold`, which delays maintenance) starts with an expiry time.
        // That time is not a name, so it is not anonymized.
        let moment = key == MaintenanceHoldAnnotation.annotation ? String(text.prefix { $0 != " " }) : ""
        return Instant(deadline: moment) == nil ? name(text) : moment + name(String(text.dropFirst(moment.count)))
    }

    /// Anonymizes the domain in a device attribute such as `gpu.example.com/model`, and keeps the name after the slash.
    /// That name also appears in the code of CEL expressions, which is not anonymized.
    func attribute(_ text: String) -> String {
        guard let slash = text.lastIndex(of: "/") else { return text }
        return name(String(text[..<slash])) + text[slash...]
    }

    /// Anonymizes the string literals of a CEL expression, drops its comments, and keeps the code.
    func expression(_ text: String) -> String {
        var (result, rest) = ("", Substring(text).unicodeScalars)
        while let first = rest.first {
            if rest.starts(with: "//".unicodeScalars) {
                rest = rest.drop { $0 != "\n" && $0 != "\r" }
            } else if first == "'" || first == "\"" {
                result += stringLiteral(&rest, in: first, after: result)
            } else {
                result.unicodeScalars.append(first)
                rest = rest.dropFirst()
            }
        }
        return result
    }

    /// Reads one string literal of a CEL expression, and returns it anonymized.
    ///
    /// - Parameter code: the CEL code before the string literal. It shows whether the literal is a raw string, or a
    ///   quantity as in `quantity("40Gi")`.
    private func stringLiteral(
        _ rest: inout Substring.UnicodeScalarView,
        in quote: Unicode.Scalar,
        after code: String
    ) -> String {
        let long = [quote, quote, quote]
        let end = rest.starts(with: long) ? long : [quote]
        let isRaw = code.hasSuffix("r") || code.hasSuffix("R")
        let isQuantity = code.hasSuffix("quantity(")
        var (result, pending) = ("", "")
        func translated() -> String { isQuantity ? pending : name(pending) }
        result.unicodeScalars += end
        rest = rest.dropFirst(end.count)
        while let first = rest.first, !rest.starts(with: end) {
            if first == "\\", !isRaw {
                result += translated()
                result.unicodeScalars += rest.prefix(2)
                pending = ""
                rest = rest.dropFirst(2)
            } else {
                pending.unicodeScalars.append(first)
                rest = rest.dropFirst()
            }
        }
        result += translated()
        result.unicodeScalars += rest.prefix(end.count)
        rest = rest.dropFirst(end.count)
        return result
    }
}
