import CEmbeddedFiles
import Foundation
import Reporting
import Support

/// The self-contained HTML page that shows a run live (`evenkeel board`).
enum DashboardPage {
    static let text = String(cString: embedded_board_html)
        .replacing("<style>", with: "<style>" + PageStylesheet.text + String(cString: embedded_board_css))

    static let script = "const dictionary = \(dictionary);\n" + String(cString: embedded_board_js)

    private static var dictionary: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let json = tryOrLog { try encoder.encode(TranslationCatalog.korean[.page]) }
        return json.map { String(decoding: $0, as: UTF8.self) } ?? "{}"
    }
}
