package import ClusterModel
import Foundation

/// Maps the real names in a cluster to their aliases in an anonymized snapshot.
///
/// The snapshot can be sent elsewhere for planning, while this map stays with the cluster's owner. The map then
/// restores the real names in the plan that comes back.
package struct AnonymizedNameMap: Sendable {
    /// When the snapshot was anonymized. A plan from that snapshot stores the same time, so it can be matched to this
    /// map.
    package let anonymizedAt: Instant
    /// The real names with their aliases, sorted by name. Contains whole names, and also each single word of a name.
    private let names: [(name: String, alias: String)]

    package init(_ names: [(name: String, alias: String)], anonymizedAt: Instant) {
        (self.names, self.anonymizedAt) = (names, anonymizedAt)
    }

    /// Parses a saved name map. Nil if the text has another format.
    package init?(text: String) {
        // Accept files saved by a spreadsheet, which changes the line endings and quotes the values.
        let lines = text.split(whereSeparator: \.isNewline).map { line in
            line.split(separator: "\t").map { $0.trimmingCharacters(in: ["\"", " "]) }
        }
        guard let first = lines.first, first.count == 2, first[0] == Self.mark, let at = Instant(text: first[1]),
            lines.allSatisfy({ $0.count == 2 })
        else { return nil }
        self.init(lines.dropFirst().map { (name: $0[0], alias: $0[1]) }, anonymizedAt: at)
    }

    /// The name map in its file format: the time of the anonymization, then one line for each name and alias.
    package var text: String {
        ([(name: Self.mark, alias: "\(anonymizedAt)")] + names).map { "\($0.name)\t\($0.alias)\n" }.joined()
    }

    private static let mark = "#"

    /// Returns the alias that replaces a real name in the anonymized snapshot. Nil if the snapshot did not contain the
    /// name.
    package func alias(of name: String) -> String? { names.first { $0.name == name }?.alias }

    /// Replaces each alias in `text` with its real name, word by word.
    package func restoringNames(in text: String) -> String {
        let names = Dictionary(names.map { ($0.alias, $0.name) }, uniquingKeysWith: { first, _ in first })
        var result: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let first = rest.first {
            let word = rest.prefix(while: Self.isLetterOrDigit)
            if word.isEmpty { result.append(first) }
            if let name = names[String(decoding: word, as: UTF8.self)] { result += name.utf8 } else { result += word }
            rest = rest.dropFirst(max(word.count, 1))
        }
        return String(decoding: result, as: UTF8.self)
    }

    private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"), 0x80...:
            true
        default: false
        }
    }
}
