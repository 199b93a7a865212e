import ClusterModel
import Reporting

/// A text of the dashboard, in English and Korean.
struct BilingualText: Hashable, Sendable, Encodable, ExpressibleByStringInterpolation {
    let en: String
    /// The Korean text. Nil if there is no translation.
    let ko: String?

    init(_ message: LocalizableMessage) {
        en = TerminalText.sanitized("\(message)")
        let korean = TerminalText.sanitized(ReportLanguage.ko.text(message))
        ko = korean == en ? nil : korean
    }

    init(stringLiteral text: String) { self.init(LocalizableMessage(text)) }
}
