package import ClusterModel

/// A sentence or a table cell of a report, before it has a language and a format.
///
/// A string literal is fixed text, which is translated. Names, numbers and times are interpolated as parts.
package indirect enum ReportText: Sendable {
    /// Fixed English text, in which each `…` stands for one of the parts.
    case words(String, [ReportText] = [])
    /// The name of an object. A line never breaks inside one of its words.
    case name(String)
    /// Text that is the same in every language, such as a person's note.
    case verbatim(String)
    /// Text that is already in the language of the document.
    case text(String)
    /// A command to type.
    case code(String)
    /// Text that only a terminal colours.
    case tinted(ReportText, TextStyle)
    /// A message of a run.
    case message(LocalizableMessage)
    /// A message of a run in parentheses, after a name. Another language omits it if it has no translation.
    case explanation(LocalizableMessage)
    /// A number, and its path in the report's JSON.
    case number(ReportNumberWithFormat, at: String)
    /// An RFC 3339 timestamp, which is shown in the report's time zone.
    case time(String, hasSeconds: Bool = false)
    /// A result such as "met", which is highlighted.
    case result(ReportText, TextStyle)
    case list([ReportText], separator: String = ", ")
    /// A text, and details that a page shows below it in small print.
    case detailed(ReportText, [ReportText])

    package static let empty = ReportText.list([])

    /// A duration in whole seconds.
    static func duration(_ seconds: Double?, at path: String) -> ReportText {
        .number(.wholeDuration(seconds), at: path)
    }

    /// A sum of durations, which has no place of its own in the JSON.
    static func sum(_ seconds: [Double]) -> ReportText {
        .message("\(ReportNumberWithFormat.wholeDuration(seconds.reduce(0, +)).text ?? "")")
    }

    static func count(_ number: Int, at path: String) -> ReportText { .number(.count(number), at: path) }

    /// Lists the first items, and counts the others.
    static func first(_ limit: Int, of items: [ReportText]) -> ReportText {
        let shown = ReportText.list(Array(items.prefix(limit)))
        return items.count > limit ? "\(shown) and \(items.count - limit) more" : shown
    }

    static func names(_ names: [String], limit: Int = 5) -> ReportText {
        first(limit, of: names.map(ReportText.name))
    }

    /// Writes a word of an English sentence in capitals, for a log without colours.
    func stressing(_ word: String) -> ReportText {
        if case .words(let english, let parts) = self {
            .words(english.replacing(word, with: word.uppercased()), parts)
        } else {
            self
        }
    }

    /// Adds the details that are not nil.
    package func with(_ details: ReportText?...) -> ReportText { .detailed(self, details.compactMap(\.self)) }
}

extension ReportText: ExpressibleByStringInterpolation {
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var english = ""
        fileprivate var parts: [ReportText] = []

        package init(literalCapacity: Int, interpolationCount: Int) { parts.reserveCapacity(interpolationCount) }

        package mutating func appendLiteral(_ literal: String) { english += literal }

        package mutating func appendInterpolation(_ part: ReportText) {
            english += "…"
            parts.append(part)
        }

        package mutating func appendInterpolation(_ number: Int) {
            appendInterpolation(ReportText.verbatim(String(number)))
        }
        package mutating func appendInterpolation(name: String) { appendInterpolation(ReportText.name(name)) }
    }

    package init(stringLiteral english: String) { self = .words(english) }
    package init(stringInterpolation text: StringInterpolation) { self = .words(text.english, text.parts) }
}
