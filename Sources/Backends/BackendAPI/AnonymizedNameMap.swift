package import ClusterModel
import Foundation

/// The names that an anonymous snapshot does not have, each with its replacement.
///
/// The list stays at the site. It translates a plan back that was made elsewhere.
package struct AnonymizedNameMap: Sendable {
    /// When the names were replaced. The snapshot and its plans have the same moment, which tells this list from others.
    package let at: Instant
    /// Words and whole names, sorted by name.
    private let names: [(name: String, alias: String)]

    package init(_ names: [(name: String, alias: String)], at: Instant) { (self.names, self.at) = (names, at) }

    /// Reads what `text` has written; nil for anything else.
    package init?(text: String) {
        // A spreadsheet ends lines in its own way, and puts quotes around values.
        let lines = text.split(whereSeparator: \.isNewline).map { line in
            line.split(separator: "\t").map { $0.trimmingCharacters(in: ["\"", " "]) }
        }
        guard let first = lines.first, first.count == 2, first[0] == Self.mark, let at = Instant(text: first[1]),
            lines.allSatisfy({ $0.count == 2 })
        else { return nil }
        self.init(lines.dropFirst().map { (name: $0[0], alias: $0[1]) }, at: at)
    }

    /// One line for each name, with a tab before its replacement. The first line has the moment.
    package var text: String {
        ([(name: Self.mark, alias: "\(at)")] + names).map { "\($0.name)\t\($0.alias)\n" }.joined()
    }

    private static let mark = "#"

    /// What stands for a whole name; nil where the snapshot did not have it.
    package func alias(of name: String) -> String? { names.first { $0.name == name }?.alias }

    /// The same text with the true names: they were replaced word by word.
    package func restored(in text: String) -> String {
        let names = Dictionary(names.map { ($0.alias, $0.name) }, uniquingKeysWith: { first, _ in first })
        var result: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let first = rest.first {
            let word = rest.prefix(while: Self.isInWord)
            if word.isEmpty { result.append(first) }
            if let name = names[String(decoding: word, as: UTF8.self)] { result += name.utf8 } else { result += word }
            rest = rest.dropFirst(max(word.count, 1))
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// Whether a byte belongs to a letter or a digit.
    private static func isInWord(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), 0x80...:
            true
        default: false
        }
    }
}
