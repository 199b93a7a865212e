import ClusterModel

/// Where a device is found.
struct DeviceID: Hashable, Sendable {
    var driver: String
    var pool: String
    var name: String
}

/// A ResourceSlice: some of the devices that a driver offers.
struct DeviceSlice: Hashable, Sendable {
    private(set) var name = ""
    private(set) var driver = ""
    private(set) var pool = ""
    /// Of a pool, only the slices of the newest generation count.
    private(set) var generation = 0
    private(set) var devices: [Device] = []

    struct Device: Hashable, Sendable {
        var name = ""
        /// Nil where several nodes reach it.
        var node: String?
        /// What selectors may ask for, by name, as JSON.
        var attributes: [String: String] = [:]
        /// Its capacity by name, in thousandths.
        var capacities: [String: Int64] = [:]
        /// It is whole, and goes to one claim at a time.
        var isExclusive = true
        /// Its driver, or somebody else, keeps new claims away.
        var isTainted = false
    }

    init(json cursor: inout JSONCursor, _ shared: ParseCache) throws {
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

extension DeviceSlice.Device {
    fileprivate init(json cursor: inout JSONCursor) throws {
        self.init()
        try cursor.object { cursor, key in
            if key.is("name") { name = try cursor.text() } else { try read(key, &cursor) }
        }
    }

    private mutating func read(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        // `v1beta1` has the details one level deeper.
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
    /// The next value as it is written.
    fileprivate mutating func json() throws -> String {
        skipSpace()
        let start = offset
        try skip()
        return String(decoding: bytes[start..<offset], as: UTF8.self)
    }
}
