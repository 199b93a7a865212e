// Patterns with `*` and `?` (ssh_config(5), PATTERNS).

/// A list of patterns. It matches a text if at least one pattern matches and no negated pattern does.
struct SSHConfigPatternList: Sendable {
    private let patterns: [(wildcard: WildcardPattern, isNegated: Bool)]

    /// Creates a list of patterns. A pattern that starts with `!` is negated.
    ///
    /// - Parameter ignoresCase: if true, the patterns are converted to lower case. The caller must then pass the text
    ///   to match in lower case too.
    init(_ texts: [some StringProtocol], ignoresCase: Bool = false) {
        patterns = texts.map { text in
            let isNegated = text.hasPrefix("!")
            let pattern = String(isNegated ? text.dropFirst() : text[...])
            return (WildcardPattern(ignoresCase ? pattern.lowercased() : pattern), isNegated)
        }
    }

    /// Parses a comma-separated list of patterns.
    init(list: String, ignoresCase: Bool = false) {
        self.init(list.split(separator: ",", omittingEmptySubsequences: false), ignoresCase: ignoresCase)
    }

    func matches(_ text: String) -> Bool {
        let text = Array(text.utf8)
        let matching = patterns.filter { $0.wildcard.matches(text) }
        return !matching.isEmpty && !matching.contains(where: \.isNegated)
    }
}

/// A pattern in which `*` matches any number of bytes and `?` matches one byte.
struct WildcardPattern: Sendable {
    private let pattern: [UInt8]

    init(_ text: String) { pattern = Array(text.utf8) }

    func matches(_ text: String) -> Bool { matches(Array(text.utf8)) }

    func matches(_ text: [UInt8]) -> Bool {
        var (p, t) = (0, 0)
        var retry: (pattern: Int, text: Int)?
        while t < text.count {
            if p < pattern.count, pattern[p] == UInt8(ascii: "*") {
                retry = (p, t)
                p += 1
            } else if p < pattern.count, pattern[p] == text[t] || pattern[p] == UInt8(ascii: "?") {
                (p, t) = (p + 1, t + 1)
            } else if let last = retry {
                retry = (last.pattern, last.text + 1)
                (p, t) = (last.pattern + 1, last.text + 1)
            } else {
                return false
            }
        }
        return pattern[p...].allSatisfy { $0 == UInt8(ascii: "*") }
    }
}
