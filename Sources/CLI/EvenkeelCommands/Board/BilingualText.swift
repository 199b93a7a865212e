import Reporting

/// A text of the dashboard, in English and Korean.
struct BilingualText: Hashable, Sendable, Encodable, ExpressibleByStringInterpolation {
    let en: String
    /// The Korean text. Nil if there is no translation.
    let ko: String?

    init(_ text: String) {
        en = text
        ko = KoreanProgressTranslations.translation(of: text)
    }

    init(stringLiteral text: String) { self.init(text) }
}
