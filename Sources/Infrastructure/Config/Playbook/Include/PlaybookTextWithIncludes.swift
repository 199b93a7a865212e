/// The text of a playbook, followed by the text of each file that it includes. Plans, and signed instructions for
/// `evenkeel agent`, store this complete text. So a run does not depend on local files, or on the files built into one
/// Evenkeel version.
package struct PlaybookTextWithIncludes: Hashable, Sendable {
    package struct File: Hashable, Sendable {
        /// The path relative to the playbook's folder.
        package var path: String
        package var text: String
    }

    package var mainText: String
    package var included: [File]

    /// The start of the marker line in front of each included file.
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
