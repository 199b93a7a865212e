/// A DeviceClass: the selectors that all requests for this class share.
struct DeviceClass: Hashable, Sendable {
    private(set) var name = ""
    /// CEL expressions. A device must match all of them.
    private(set) var selectors: [String] = []
    /// The extended resource by which pods can also request a device of this class.
    private(set) var extendedResource: String?

    /// Every DeviceClass has an implicit extended resource by which pods can request its devices. The resource's name
    /// is this prefix plus the name of the class.
    static let resourcePrefix = "deviceclass.resource.kubernetes.io/"

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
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

/// Decides which devices a Dynamic Resource Allocation request accepts.
///
/// Evenkeel can evaluate only CEL comparisons of the driver or a capacity. For other expressions, it accepts the
/// devices that resemble an already allocated one.
struct DeviceRequestMatcher: Hashable, Sendable {
    /// The required driver. Nil accepts every driver.
    private var driver: String?
    private var capacitySelectors: [DeviceCapacitySelector] = []
    private var expressions: [String] = []
    /// The attribute values that a device must have. Nil accepts every device of the driver.
    private var attributes: [String: String]?

    /// Creates a matcher from a request's CEL selectors. Nil if Evenkeel cannot tell which devices they accept.
    ///
    /// - Parameter example: a device that is already allocated to the request, if any.
    init?(_ selectors: [String]?, example: (id: DeviceID, device: DRAResourceSlice.Device)?) {
        for part in (selectors ?? []).flatMap(Self.conjunctionTerms) {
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

    func accepts(_ device: DRAResourceSlice.Device, of driver: String) -> Bool {
        if let own = self.driver, own != driver { return false }
        guard capacitySelectors.allSatisfy({ $0.isMet(by: device, of: driver) }) else { return false }
        return attributes.map { $0 == mentionedAttributes(device.attributes) } ?? true
    }

    /// Returns the device attributes that the CEL expressions mention. Returns all attributes if there are no
    /// expressions, or if an expression uses a CEL macro such as `exists`.
    private func mentionedAttributes(_ traits: [String: String]) -> [String: String] {
        let usesMacro = expressions.contains { text in Self.macros.contains { text.contains($0) } }
        if expressions.isEmpty || usesMacro { return traits }
        return traits.filter { trait in
            let name = trait.key.split(separator: "/").last ?? ""
            return expressions.contains { $0.contains(name) }
        }
    }

    private static let macros = [".exists(", ".exists_one(", ".all(", ".filter(", ".map(", "cel.bind("]

    /// Splits a conjunction at `&&`. Returns the whole expression if it is not a plain conjunction.
    private static func conjunctionTerms(of expression: String) -> [Substring] {
        let parts = expression.split(separator: "&&")
        let isPlain = !expression.contains("||") && !expression.contains("?")
        let areWhole = parts.allSatisfy { part in part.count { $0 == "(" } == part.count { $0 == ")" } }
        return isPlain && areWhole ? parts : [expression[...]]
    }

    /// Returns NAME if the CEL expression has the form `device.driver == "NAME"`.
    private static func driver(in expression: Substring) -> String? {
        let tokens = expression.split { $0 == " " || $0 == "\n" }
        guard tokens.count == 3, tokens[0] == "device.driver", tokens[1] == "==" else { return nil }
        let name = tokens[2].dropFirst().dropLast()
        let isText = ["\"", "'"].contains { tokens[2] == "\($0)\(name)\($0)" }
        return isText && !name.contains { "\"'\\".contains($0) } ? String(name) : nil
    }
}
