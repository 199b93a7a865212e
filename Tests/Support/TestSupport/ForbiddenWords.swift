import Foundation

/// Words that the manual and the help must not use, each with the word to use instead.
package enum ForbiddenWords {
    private static let names = [
        ("campaign campaigns", "plan, or run"),
        ("serviced servicing", "maintenance"),
        ("go-on goes-on going-on gone-on went-on", "continue, or resume"),
        ("take-up takes-up taken-up taking-up took-up", "resume, or start"),
        ("break-off breaks-off broke-off broken-off", "crash, or fail"),
        ("give-back gives-back given-back giving-back gave-back", "uncordon, or release"),
        ("in-the-way in-its-way", "obstacle"),
        ("leave-out leaves-out leaving-out left-out", "skip"),
        ("budget budgets", "PDB; error budget in full"),
        ("journal journals", "state folder, or history"),
        ("write-down writes-down written-down wrote-down", "record, or store"),
        ("site-settings site's-settings", "settings file"),
        ("anew", "again"),
        ("somebody whoever", "you, or the name of who does it"),
    ]

    private static let phrases = Dictionary(
        grouping: names.flatMap { wrong, right in
            wrong.split(separator: " ").map { (words: $0.split(separator: "-").map(String.init), right: right) }
        },
        by: { $0.words[0] }
    )

    /// The forbidden phrases in `words`, each with its index and its replacement.
    package static func wrongNames(in words: [String]) -> [(index: Int, found: String, right: String)] {
        let words = words.map { $0.lowercased().trimmingCharacters(in: .punctuationCharacters) }
        return words.indices.filter { $0 == 0 || words[$0 - 1] != "error" }.flatMap { index in
            phrases[words[index], default: []].filter { words[index...].starts(with: $0.words) }.map {
                (index, $0.words.joined(separator: " "), $0.right)
            }
        }
    }
}
