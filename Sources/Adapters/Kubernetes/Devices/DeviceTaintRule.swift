/// A DeviceTaintRule: an administrator keeps new claims away from some devices.
struct DeviceTaintRule: Hashable, Sendable {
    private(set) var name = ""
    /// The device selector. Nil selects no device, and an empty selector selects all.
    private var selector: [String: String]?
    private var effect = ""

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object { try read($1, &$0) }
            default: try cursor.skip()
            }
        }
        name = head.name
    }

    private mutating func read(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        guard try cursor.peek() == .object else { return try cursor.skip() }
        switch key {
        case "deviceSelector": selector = try cursor.map()
        case "taint": effect = try cursor.map()["effect"] ?? ""
        default: try cursor.skip()
        }
    }

    /// True if the rule taints this device.
    ///
    /// The alpha selectors for device class and CEL are ignored. So more devices count as tainted, and the plan stays
    /// safe.
    func taints(_ device: DeviceID) -> Bool {
        guard let selector, effect != "None" else { return false }
        let fields = [("driver", device.driver), ("pool", device.pool), ("device", device.name)]
        return fields.allSatisfy { field, value in selector[field].map { $0 == value } ?? true }
    }
}
