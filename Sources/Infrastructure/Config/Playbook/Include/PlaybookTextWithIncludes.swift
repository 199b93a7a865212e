/// The text of a playbook, followed by the text of each file that it includes.
///
/// Plans and signed instructions store this text. So a run depends neither on local files nor on one Evenkeel version's
/// built-in files.
package struct PlaybookTextWithIncludes: Hashable, Sendable {
    package struct File: Hashable, Sendable {
        /// The path relative to the playbook's folder.
        package var path: String
        package var text: String
    }

    package var mainText: String
    package var included: [File]

    /// The beginning of the line that separates each included file from the text before it.
    static let separator = "\n--- # included file: "

    package init(_ text: String) {
        let parts = text.utf8.split(separator: Self.separator.utf8, omittingEmptySubsequences: false)
        mainText = String(decoding: parts[0], as: UTF8.self)
        included = parts.dropFirst().map { part in
            let path = part.prefix { $0 != UInt8(ascii: "\n") }
            return File(
                path: String(decoding: path, as: UTF8.self),
                text: String(decoding: part.dropFirst(path.count + 1), as: UTF8.self)
            )
        }
    }

    package var text: String { mainText + included.map { "\(Self.separator)\($0.path)\n\($0.text)" }.joined() }
}
