package import Foundation

/// Decodes text files that users write with any editor.
package enum TextFileDecoder {
    /// The byte-order mark that some editors put at the start of UTF-8 files.
    private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// The byte-order marks of UTF-16, which some shells use for redirected output.
    private static let utf16Marks: [(mark: [UInt8], encoding: String.Encoding)] = [
        ([0xFF, 0xFE], .utf16LittleEndian), ([0xFE, 0xFF], .utf16BigEndian),
    ]

    /// Returns the text without its byte-order mark. Nil if it is neither valid UTF-8 nor marked as UTF-16.
    ///
    /// Invalid bytes are never replaced: a changed character could name another file, which a script might then delete.
    package static func decode(_ data: Data) -> String? {
        if let (mark, encoding) = utf16Marks.first(where: { data.starts(with: $0.mark) }) {
            return String(data: data.dropFirst(mark.count), encoding: encoding)
        }
        return String(validating: data.starts(with: utf8Mark) ? data.dropFirst(utf8Mark.count) : data, as: UTF8.self)
    }

    /// Decodes the content of a text file, and throws if the content is not valid text.
    ///
    /// - Throws: ``UserError`` with the number of the line that is not UTF-8. The error does not quote the line, which
    ///   might contain a secret.
    package static func decode(_ data: Data, of file: String) throws(UserError) -> String {
        if let text = decode(data) { return text }
        throw UserError("\(file):\(firstInvalidLine(of: data)): is not UTF-8 text: save the file as UTF-8")
    }

    /// Returns the number of the first line that is not valid UTF-8, counted from 1.
    package static func firstInvalidLine(of data: Data) -> Int {
        let lines = data.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return (lines.firstIndex { String(validating: $0, as: UTF8.self) == nil } ?? 0) + 1
    }
}
