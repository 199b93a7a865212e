/// Parses Kubernetes quantities ("250m", "1.5Gi", "2e3") exactly into integers.
///
/// The grammar is from `apimachinery/pkg/api/resource/quantity.go`. Fractions round up, as in the scheduler. Values
/// beyond 64 bits are clamped.
package enum QuantityParser {
    /// Parses a Kubernetes quantity, and returns its value in thousandths (millicores for CPU). Nil if the text is not
    /// a quantity.
    package static func milli(_ text: some StringProtocol) -> Int64? { scaled(text, byThousands: 1) }

    /// Parses a Kubernetes quantity, and returns its value in whole units (bytes for memory). Nil if the text is not a
    /// quantity.
    package static func units(_ text: some StringProtocol) -> Int64? { scaled(text, byThousands: 0) }

    private static func scaled(_ text: some StringProtocol, byThousands thousands: Int) -> Int64? {
        var bytes = Array(text.utf8)[...]
        let sign = bytes.first
        if sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") { bytes = bytes.dropFirst() }
        guard let number = QuantityNumericPart(&bytes), let unit = QuantitySuffix(bytes) else { return nil }
        let size = number.multiplied(by: unit, powerOfTen: 3 * thousands)
        return sign == UInt8(ascii: "-") ? -size : size
    }
}

/// The number part of a quantity: up to 19 significant digits, times a power of ten.
private struct QuantityNumericPart {
    private var digits: UInt64 = 0
    private var exponent = 0
    /// True if the number had too many digits, and a nonzero digit was dropped.
    private var hasRemainder = false

    private static let limit: UInt64 = 1_000_000_000_000_000_000

    /// Parses the number and removes it from the start of `text`.
    init?(_ text: inout ArraySlice<UInt8>) {
        var seenPoint = false
        var seenDigit = false
        var zeros = 0
        while let byte = text.first {
            if byte == UInt8(ascii: "."), !seenPoint {
                seenPoint = true
            } else if byte >= UInt8(ascii: "0"), byte <= UInt8(ascii: "9") {
                seenDigit = true
                if seenPoint { exponent -= 1 }
                zeros += 1
                if byte != UInt8(ascii: "0") {
                    append(byte - UInt8(ascii: "0"), afterZeros: zeros - 1)
                    zeros = 0
                }
            } else {
                break
            }
            text = text.dropFirst()
        }
        exponent += zeros
        if !seenDigit { return nil }
    }

    /// Appends zeros and then one nonzero digit. For example, 1 becomes 1005 with the digit 5 after two zeros.
    private mutating func append(_ digit: UInt8, afterZeros zeros: Int) {
        for next in repeatElement(UInt8(0), count: digits == 0 ? 0 : zeros) + [digit] {
            if digits < Self.limit {
                digits = digits * 10 + UInt64(next)
            } else {
                exponent += 1
                hasRemainder = hasRemainder || next > 0
            }
        }
    }

    /// Multiplies the number by a suffix such as `Gi`, and by a power of ten. Rounds up, and clamps to `Int64.max`.
    func multiplied(by unit: QuantitySuffix, powerOfTen: Int) -> Int64 {
        if digits == 0 { return 0 }
        let power = exponent + unit.ten + powerOfTen
        var size = UInt128(digits) << UInt128(unit.two)
        if power >= 0 {
            for _ in 0..<min(power, 40) {
                if size > UInt128(Int64.max) { return .max }
                size *= 10
            }
            size += hasRemainder ? 1 : 0
        } else {
            size = Self.quotient(size, tens: -power, hasRemainder: hasRemainder)
        }
        return Int64(clamping: size)
    }

    private static func quotient(_ size: UInt128, tens: Int, hasRemainder: Bool) -> UInt128 {
        var size = size
        var hasRemainder = hasRemainder
        for _ in 0..<min(tens, 40) {
            hasRemainder = hasRemainder || size % 10 != 0
            size /= 10
        }
        return size + (hasRemainder ? 1 : 0)
    }
}

/// The suffix of a quantity: a decimal or binary unit, or an exponent.
private struct QuantitySuffix {
    var ten = 0
    var two = 0

    private static let tens: [String: Int] = [
        "": 0, "n": -9, "u": -6, "m": -3, "k": 3, "M": 6, "G": 9, "T": 12, "P": 15, "E": 18,
    ]
    private static let twos: [String: Int] = ["Ki": 10, "Mi": 20, "Gi": 30, "Ti": 40, "Pi": 50, "Ei": 60]

    init?(_ text: ArraySlice<UInt8>) {
        let word = String(decoding: text, as: UTF8.self)
        if let ten = Self.tens[word] {
            self.ten = ten
        } else if let two = Self.twos[word] {
            self.two = two
        } else {
            guard let exponent = Self.exponent(text) else { return nil }
            ten = exponent
        }
    }

    /// Parses an exponent such as `e3`. A huge exponent is clamped. That does not change the result, because the
    /// quantity is rounded and clamped to 64 bits anyway.
    private static func exponent(_ text: ArraySlice<UInt8>) -> Int? {
        guard text.first == UInt8(ascii: "e") || text.first == UInt8(ascii: "E") else { return nil }
        var digits = text.dropFirst()
        let sign = digits.first
        if sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") { digits = digits.dropFirst() }
        if digits.isEmpty { return nil }
        var value = 0
        for digit in digits {
            guard digit >= UInt8(ascii: "0"), digit <= UInt8(ascii: "9") else { return nil }
            value = min(1_000_000, value * 10 + Int(digit - UInt8(ascii: "0")))
        }
        return sign == UInt8(ascii: "-") ? -value : value
    }
}
