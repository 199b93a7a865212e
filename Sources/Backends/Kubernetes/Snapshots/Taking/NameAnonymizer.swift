import ClusterModel

/// Other names for everything that people have named: the same one for the same name, wherever it stands.
///
/// Names are replaced word by word, as one is often a part of another: a node's in that of its static pods, a pod's in that of
/// its claims. The aliases sort as the names do, because plans break ties by name.
///
/// It must first see every name once; then `settle` gives the aliases.
final class NameAnonymizer {
    /// What was asked for, and what was answered.
    private var names: [String: String] = [:]
    private var words: [String: String] = [:]
    private var unknownWords: Set<String> = []
    private var numberedKeys: Set<String> = []
    private var orderedPods: Set<String> = []
    private var resources: Set<String> = []

    /// Values of this label are compared as numbers, and stay.
    func keepNumbers(of key: String) { numberedKeys.insert(key) }

    /// Admission lets pods tolerate taints that are called like devices of theirs.
    func keepKey(ofResource name: String) { if name.contains("/") { resources.insert(name) } }

    /// A StatefulSet's pod, whose number says when it is evicted and which revision replaces it.
    func keepNumber(ofPod name: String) { orderedPods.insert(name) }

    /// Every name that has been replaced, and every word, as messages may tell of a part of a name.
    var all: [String: String] { words.merging(names.filter { $0.key != $0.value }) { $1 } }

    /// Gives each word that was seen its alias.
    func assignAliases() {
        let sorted = unknownWords.sorted()
        var width = max(3, String(sorted.count).count)
        repeat {
            words = AliasGenerator.aliases(of: sorted, width: width)
            width += 1
        } while !unknownWords.isDisjoint(with: words.values)
        unknownWords = []
        names = [:]
    }

    func name(_ text: String) -> String {
        if let known = names[text] { return known }
        let alias = WellKnownNames.contains(text) ? text : translate(text)
        names[text] = alias
        return alias
    }

    private func translate(_ text: String) -> String {
        let start = WellKnownNames.keptPrefix(of: text)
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
        if isNumber || WellKnownNames.words.contains(word) { return word }
        if let alias = words[word] { return alias }
        unknownWords.insert(word)
        return word
    }
}

// MARK: Names with a place

extension NameAnonymizer {
    /// The key of a label, a taint or a topology; those that Kubernetes and widespread tools define stay.
    func key(_ key: String) -> String {
        if WellKnownKeys.contains(key) || resources.contains(key) { return key }
        guard let slash = key.firstIndex(of: "/"), WellKnownKeys.userNamedDomains.contains(String(key[..<slash])) else {
            return name(key)
        }
        return String(key[...slash]) + name(String(key[key.index(after: slash)...]))
    }

    func value(_ text: String, of key: String) -> String {
        let isNumber = numberedKeys.contains(key) && Int(text) != nil
        if isNumber || WellKnownNames.keysOfPlainValues.contains(key) { return text }
        let end = WellKnownNames.keptSuffix(of: text, labelled: key)
        return end.isEmpty ? name(text) : name(String(text.dropLast(end.count))) + end
    }

    func annotation(_ text: String, of key: String) -> String {
        if key == JobFailureRules.failuresAnnotation { return text }
        if key == KuredLock.annotation { return AnnotationAllowlist.lock(on: KuredLock.nodes(in: text).map(name)) }
        // Until when somebody holds a node is no name.
        let moment = key == MaintenanceHold.annotation ? String(text.prefix { $0 != " " }) : ""
        return Instant(deadline: moment) == nil ? name(text) : moment + name(String(text.dropFirst(moment.count)))
    }

    /// What a driver calls a quality of its devices, perhaps with a domain; expressions mention it outside of quotation marks.
    func attribute(_ text: String) -> String {
        guard let slash = text.lastIndex(of: "/") else { return text }
        return name(String(text[..<slash])) + text[slash...]
    }

    /// Code stays. What stands in quotation marks is made of names, and comments are left out.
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

    /// - Parameter code: what stands before it: whether a backslash has a meaning, and whether it is an amount.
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
