package import Foundation

/// Decodes text files that users write with any editor.
package enum TextFileDecoder {
    /// The byte-order mark that some editors put at the start of UTF-8 files.
    package static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// True if the bytes begin with a byte-order mark of UTF-16, which PowerShell uses for redirected output.
    package static func isUTF16(_ bytes: some Sequence<UInt8>) -> Bool {
        bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    }

    /// Returns the text without its byte-order mark. Nil if it is neither valid UTF-8 nor marked as UTF-16.
    ///
    /// Invalid bytes are never replaced: a changed character could name another file, which a script might then delete.
    package static func decode(_ data: Data) -> String? {
        if isUTF16(data) { return String(data: data, encoding: .utf16) }
        return String(validating: data.starts(with: utf8Mark) ? data.dropFirst(utf8Mark.count) : data, as: UTF8.self)
    }

    /// Decodes the content of a text file, and throws if the content is not valid text.
    ///
    /// - Throws: ``UserError`` with the number of the line that is not UTF-8. The error does not quote the line, which
    ///   might contain a secret.
    package static func decode(_ data: Data, of file: String) throws(UserError) -> String {
        if let text = decode(data) { return text }
        throw UserError("\(file):\(firstInvalidLine(of: data)): invalid UTF-8 (save the file as UTF-8)")
    }

    /// Returns the number of the first line that is not valid UTF-8, counted from 1.
    package static func firstInvalidLine(of data: Data) -> Int {
        let lines = data.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return (lines.firstIndex { String(validating: $0, as: UTF8.self) == nil } ?? 0) + 1
    }
}
