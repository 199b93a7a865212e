/// Finds the known word that the user probably meant, for "did you mean" messages.
package enum SpellingSuggestion {
    /// The known word that is most similar to `word`. Nil if none is similar enough.
    package static func nearest(to word: String, in known: [String]) -> String? {
        let lowered = word.lowercased()
        let ranked = known.map { (editDistance(lowered, $0.lowercased()), $0) }
        guard let best = ranked.min(by: { ($0.0, $0.1) < ($1.0, $1.1) }) else { return nil }
        return best.0 <= max(1, min(word.count, best.1.count) / 3) ? best.1 : nil
    }

    /// Joins words in the form `a, b or c`.
    static func list(_ words: [String], last: String) -> String {
        guard words.count > 1, let final = words.last else { return words.first ?? "" }
        return words.dropLast().joined(separator: ", ") + " \(last) \(final)"
    }

    /// Counts the insertions, deletions, replacements and swaps of neighbouring letters between two words (optimal
    /// string alignment).
    package static func editDistance(_ left: String, _ right: String) -> Int {
        let a = Array(left)
        let b = Array(right)
        var beforeLast: [Int] = []
        var last = Array(0...b.count)
        for i in a.indices {
            var row = [i + 1]
            for j in b.indices {
                var cost = min(last[j + 1] + 1, row[j] + 1, last[j] + (a[i] == b[j] ? 0 : 1))
                if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { cost = min(cost, beforeLast[j - 1] + 1) }
                row.append(cost)
            }
            beforeLast = last
            last = row
        }
        return last[b.count]
    }
}
