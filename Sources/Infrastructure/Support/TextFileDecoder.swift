package import Foundation

/// Text files that people write, with whatever editor they have.
package enum TextFileDecoder {
    /// Some editors begin UTF-8 with it.
    private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// As some shells write what a program prints.
    private static let utf16Marks: [(mark: [UInt8], encoding: String.Encoding)] = [
        ([0xFF, 0xFE], .utf16LittleEndian), ([0xFE, 0xFF], .utf16BigEndian),
    ]

    /// The text without a byte-order mark; nil where it is neither UTF-8 nor marked as UTF-16. A sign in the place of a letter would name another file,
    /// and a script may remove it.
    package static func decode(_ data: Data) -> String? {
        if let (mark, encoding) = utf16Marks.first(where: { data.starts(with: $0.mark) }) {
            return String(data: data.dropFirst(mark.count), encoding: encoding)
        }
        return String(validating: data.starts(with: utf8Mark) ? data.dropFirst(utf8Mark.count) : data, as: UTF8.self)
    }

    /// - Throws: ``Ports/Objection`` with the line that is not UTF-8; nothing of what stands there, as it may be a secret.
    package static func decode(_ data: Data, of file: String) throws(UserError) -> String {
        if let text = decode(data) { return text }
        throw UserError("\(file):\(firstInvalidLine(of: data)): is not UTF-8 text: save the file as UTF-8")
    }

    /// The first line that is not UTF-8, counted from 1.
    package static func firstInvalidLine(of data: Data) -> Int {
        let lines = data.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return (lines.firstIndex { String(validating: $0, as: UTF8.self) == nil } ?? 0) + 1
    }
}
