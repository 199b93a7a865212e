import ClusterModel

/// Identifies a device by driver, pool and name.
struct DeviceID: Hashable, Sendable {
    var driver: String
    var pool: String
    var name: String
}

/// A ResourceSlice: some of the devices that a driver offers.
struct DRAResourceSlice: Hashable, Sendable {
    private(set) var name = ""
    private(set) var driver = ""
    private(set) var pool = ""
    /// The generation of the device pool. Slices of older generations are outdated, and are ignored.
    private(set) var generation = 0
    private(set) var devices: [Device] = []

    struct Device: Hashable, Sendable {
        var name = ""
        /// The device's node. Nil if several nodes can use the device.
        var node: String?
        /// The attributes and capacities that selectors can test, by name, as JSON text.
        var attributes: [String: String] = [:]
        /// The device's capacities by name. Each quantity is multiplied by 1,000.
        var capacities: [String: Int64] = [:]
        /// True if the device is not a partition, and only one claim at a time can use it.
        var isExclusive = true
        /// True if a taint keeps new claims off the device.
        var isTainted = false
    }

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var node: String?
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec":
                try cursor.object { cursor, key in
                    switch key {
                    case "driver": driver = try cursor.text()
                    case "nodeName": node = try cursor.scalar()
                    case "pool":
                        let fields = try cursor.map()
                        pool = fields["name"] ?? ""
                        generation = fields["generation"].flatMap { Int($0) } ?? 0
                    case "devices": devices = try cursor.list { try Device(json: &$0) }
                    default: try cursor.skip()
                    }
                }
            default: try cursor.skip()
            }
        }
        name = head.name
        for index in devices.indices where devices[index].node == nil { devices[index].node = node }
    }
}

extension DRAResourceSlice.Device {
    fileprivate init(json cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object { cursor, key in
            if key.is("name") { name = try cursor.text() } else { try read(key, &cursor) }
        }
    }

    private mutating func read(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        // In API version `v1beta1`, the device's fields are nested under `basic`.
        case "basic": try cursor.object { try read($1, &$0) }
        case "nodeName": node = try cursor.scalar()
        case "attributes": try cursor.object { attributes[$1.text] = try $0.json() }
        case "capacity":
            try cursor.object { cursor, key in
                var ahead = cursor
                if try ahead.peek() == .object {
                    try ahead.object(at: "value") { capacities[key.text] = QuantityParser.milli(try $0.text()) }
                }
                attributes[key.text] = try cursor.json()
            }
        case "consumesCounters":
            try cursor.array { cursor in
                isExclusive = false
                try cursor.skip()
            }
        case "allowMultipleAllocations": if try cursor.boolean() { isExclusive = false }
        case "taints":
            let effects = try cursor.list { try $0.map()["effect"] }
            isTainted = effects.contains { $0 != "None" }
        default: try cursor.skip()
        }
    }
}

extension JSONCursor {
    /// Returns the next value as raw JSON text.
    fileprivate mutating func json() throws -> String {
        skipSpace()
        let start = offset
        try skip()
        return String(decoding: bytes[start..<offset], as: UTF8.self)
    }
}
