import Reporting

/// A text of a run in the languages of the page.
struct BilingualText: Hashable, Sendable, Encodable, ExpressibleByStringInterpolation {
    let en: String
    /// Nil where it is not known how to say it.
    let ko: String?

    init(_ text: String) {
        en = text
        ko = KoreanPhrases.translation(of: text)
    }

    init(stringLiteral text: String) { self.init(text) }
}
