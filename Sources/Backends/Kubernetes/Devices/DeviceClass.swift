/// A DeviceClass: what is common to the devices that claims ask for.
struct DeviceClass: Hashable, Sendable {
    private(set) var name = ""
    /// In CEL; all must hold.
    private(set) var selectors: [String] = []
    /// Pods get such a device by this extended resource too.
    private(set) var extendedResource: String?

    /// Before the name of a class, this is the extended resource that each class has.
    static let resourcePrefix = "deviceclass.resource.kubernetes.io/"

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec":
                try cursor.object { cursor, key in
                    switch key {
                    case "selectors": selectors = try Self.expressions(&cursor)
                    case "extendedResourceName": extendedResource = try cursor.scalar()
                    default: try cursor.skip()
                    }
                }
            default: try cursor.skip()
            }
        }
        name = head.name
    }

    static func expressions(_ cursor: inout JSONCursor) throws -> [String] {
        try cursor.list { cursor in
            var expression = ""
            try cursor.object(at: "cel") { cel in try cel.object(at: "expression") { expression = try $0.text() } }
            return expression
        }
    }
}

/// Which devices a request accepts.
///
/// Expressions are not evaluated. What asks for a driver or for an amount is understood; for anything else, a device will do
/// that is like the one in use in everything that the expression mentions.
struct DeviceFilter: Hashable, Sendable {
    /// Nil accepts every driver.
    private var driver: String?
    private var capacitySelectors: [DeviceCapacitySelector] = []
    private var expressions: [String] = []
    /// Nil where every device of the driver will do.
    private var attributes: [String: String]?

    /// - Parameter example: a device that the request has; nil where it has none.
    /// - Returns: nil where nobody here can tell.
    init?(_ selectors: [String]?, example: (id: DeviceID, device: DeviceSlice.Device)?) {
        for part in (selectors ?? []).flatMap(Self.parts) {
            if let driver = Self.driver(in: part) {
                self.driver = driver
            } else if let amount = DeviceCapacitySelector(part) {
                capacitySelectors.append(amount)
            } else {
                expressions.append(String(part))
            }
        }
        if selectors != nil, expressions.isEmpty { return }
        guard let example else { return nil }
        driver = example.id.driver
        attributes = mentionedAttributes(example.device.attributes)
    }

    func accepts(_ device: DeviceSlice.Device, of driver: String) -> Bool {
        if let own = self.driver, own != driver { return false }
        guard capacitySelectors.allSatisfy({ $0.isMet(by: device, of: driver) }) else { return false }
        return attributes.map { $0 == mentionedAttributes(device.attributes) } ?? true
    }

    /// Those that the expressions name. Without expressions, or where one goes over all that a device has, all of them.
    private func mentionedAttributes(_ traits: [String: String]) -> [String: String] {
        let usesMacro = expressions.contains { text in Self.macros.contains { text.contains($0) } }
        if expressions.isEmpty || usesMacro { return traits }
        return traits.filter { trait in
            let name = trait.key.split(separator: "/").last ?? ""
            return expressions.contains { $0.contains(name) }
        }
    }

    private static let macros = [".exists(", ".exists_one(", ".all(", ".filter(", ".map(", "cel.bind("]

    /// What must hold side by side; the whole expression where it is not made of such parts alone.
    private static func parts(of expression: String) -> [Substring] {
        let parts = expression.split(separator: "&&")
        let isPlain = !expression.contains("||") && !expression.contains("?")
        let areWhole = parts.allSatisfy { part in part.count { $0 == "(" } == part.count { $0 == ")" } }
        return isPlain && areWhole ? parts : [expression[...]]
    }

    /// Reads `device.driver == "NAME"`.
    private static func driver(in expression: Substring) -> String? {
        let tokens = expression.split { $0 == " " || $0 == "\n" }
        guard tokens.count == 3, tokens[0] == "device.driver", tokens[1] == "==" else { return nil }
        let name = tokens[2].dropFirst().dropLast()
        let isText = ["\"", "'"].contains { tokens[2] == "\($0)\(name)\($0)" }
        return isText && !name.contains { "\"'\\".contains($0) } ? String(name) : nil
    }
}
