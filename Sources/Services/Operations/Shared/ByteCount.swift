/// Parses and formats byte counts with decimal units, such as `50M`.
package enum ByteCount {
    private static let units: [(letter: Character, bytes: Int)] = [
        ("k", 1_000), ("M", 1_000_000), ("G", 1_000_000_000),
    ]

    /// Parses a text such as `800k` or `50M`. Nil if it is not a valid byte count.
    package static func parse(_ text: String) -> Int? {
        guard let last = text.last else { return nil }
        guard let unit = units.first(where: { $0.letter.lowercased() == last.lowercased() }) else {
            return Int(text).flatMap { $0 >= 0 ? $0 : nil }
        }
        guard let count = Int(text.dropLast()), count >= 0 else { return nil }
        let (bytes, isTooMuch) = count.multipliedReportingOverflow(by: unit.bytes)
        return isTooMuch ? nil : bytes
    }

    package static func text(_ bytes: UInt64) -> String {
        guard let unit = units.last(where: { bytes >= UInt64($0.bytes) }) else { return "\(bytes) B" }
        let tenths = bytes * 10 / UInt64(unit.bytes)
        return "\(tenths / 10).\(tenths % 10) \(unit.letter)B"
    }
}
