import ClusterModel

/// A device selector that compares a capacity: `device.capacity["DOMAIN"].NAME.compareTo(quantity("40Gi")) >= 0`.
struct DeviceCapacitySelector: Hashable, Sendable {
    private let domain: String
    private let name: String
    private let comparison: String
    /// The quantity with which the device's capacity is compared, multiplied by 1,000.
    private let amount: Int64

    private static let comparisons = [">=", "<=", "==", ">", "<"]

    /// Parses a CEL capacity comparison. Nil for any other expression.
    init?(_ expression: Substring) {
        var text = CELScanner(expression)
        guard text.take("device.capacity["), let domain = text.takeQuoted(), text.take("]."),
            let name = text.takeName(), text.take(".compareTo(quantity("),
            let amount = text.takeQuoted().flatMap({ QuantityParser.milli($0) }), text.take("))"),
            let order = Self.comparisons.first(where: { text.take($0) }), text.take("0"), text.isEmpty
        else { return nil }
        (self.domain, self.name, self.comparison, self.amount) = (domain, name, order, amount)
    }

    /// True if the device meets the condition. A capacity name without a domain belongs to the driver's domain.
    func isMet(by device: DRAResourceSlice.Device, of driver: String) -> Bool {
        let own = domain == driver ? device.capacities[name] : nil
        guard let size = device.capacities["\(domain)/\(name)"] ?? own else { return false }
        return switch comparison {
        case ">=": size >= amount
        case "<=": size <= amount
        case "==": size == amount
        case ">": size > amount
        default: size < amount
        }
    }
}

/// Reads a CEL expression from left to right, and skips white space before tokens.
private struct CELScanner {
    private var text: Substring

    init(_ text: Substring) { self.text = text }

    var isEmpty: Bool { text.allSatisfy(\.isWhitespace) }

    mutating func take(_ token: String) -> Bool {
        let rest = text.drop(while: \.isWhitespace)
        guard rest.hasPrefix(token) else { return false }
        text = rest.dropFirst(token.count)
        return true
    }

    mutating func takeName() -> String? {
        let name = text.prefix { $0.isLetter || $0.isNumber || $0 == "_" }
        text = text.dropFirst(name.count)
        return name.isEmpty ? nil : String(name)
    }

    mutating func takeQuoted() -> String? {
        guard let quote = text.first, "\"'".contains(quote) else { return nil }
        let rest = text.dropFirst()
        guard let end = rest.firstIndex(of: quote), !rest[..<end].contains("\\") else { return nil }
        text = rest[rest.index(after: end)...]
        return String(rest[..<end])
    }
}
