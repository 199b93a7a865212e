import ClusterModel

/// A ResourceClaim or a ResourceClaimTemplate.
struct ResourceClaimOrTemplate: Hashable, Sendable {
    var id = ClaimID(namespace: "", name: "")
    private(set) var requests: [DeviceRequest] = []
    /// True if the claim requires its devices to share an attribute, or to differ in one.
    private(set) var hasConstraints = false
    private(set) var allocation: [AllocatedDevice] = []

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache, isTemplate: Bool) throws {
        var head = ObjectMetadata()
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec" where isTemplate: try cursor.object(at: "spec") { try readSpec(&$0) }
            case "spec": try readSpec(&cursor)
            case "status": try readStatus(&cursor)
            default: try cursor.skip()
            }
        }
        id = head.id
    }

    private mutating func readSpec(_ cursor: inout JSONCursor) throws {
        try cursor.object(at: "devices") { cursor in
            try cursor.object { cursor, key in
                switch key {
                case "requests": requests = try cursor.list { try DeviceRequest(json: &$0) }
                case "constraints":
                    try cursor.array { cursor in
                        hasConstraints = true
                        try cursor.skip()
                    }
                default: try cursor.skip()
                }
            }
        }
    }

    private mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object(at: "allocation") { allocation in
            try allocation.object(at: "devices") { devices in
                try devices.object(at: "results") { results in
                    self.allocation = try results.list { AllocatedDevice(try $0.map()) }
                }
            }
        }
    }

    /// The reason why Evenkeel cannot count the devices that this claim needs. Nil if it can.
    var uncountableReason: String? {
        if hasConstraints, requests.reduce(0, { $0 + $1.count }) > 1 { return "has constraints across several devices" }
        return requests.lazy.compactMap(\.uncountableReason).first
    }
}

/// A device that is allocated to a ResourceClaim.
struct AllocatedDevice: Hashable, Sendable {
    var request: String
    var device: DeviceID
    /// True for `adminAccess`: the claim monitors the device, and other claims can still allocate it.
    var hasAdminAccess: Bool

    init(_ fields: [String: String]) {
        request = fields["request"] ?? ""
        device = DeviceID(driver: fields["driver"] ?? "", pool: fields["pool"] ?? "", name: fields["device"] ?? "")
        hasAdminAccess = fields["adminAccess"] == "true"
    }
}

/// One request of a ResourceClaim: a number of devices of a class that match some selectors.
struct DeviceRequest: Hashable, Sendable {
    private(set) var name = ""
    private(set) var deviceClass = ""
    /// CEL expressions that the devices must match.
    private(set) var selectors: [String] = []
    private(set) var count: Int64 = 1
    private(set) var uncountableReason: String?

    /// Parses a device request in any API version of Dynamic Resource Allocation. In `v1beta1` the request's fields are
    /// next to its `name`; later versions nest them under `exactly`.
    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            if key.is("name") { name = try cursor.text() } else { try read(key, &cursor) }
        }
    }

    private mutating func read(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        case "exactly": try cursor.object { try read($1, &$0) }
        case "deviceClassName": deviceClass = try cursor.text()
        case "selectors": selectors = try DeviceClass.expressions(&cursor)
        case "count": count = Int64(try cursor.integer(in: 0...1_000_000) ?? 1)
        case "allocationMode": if try cursor.text() == "All" { uncountableReason = "requests all devices on a node" }
        case "adminAccess": if try cursor.boolean() { uncountableReason = "requests admin access to devices" }
        case "firstAvailable":
            if try cursor.peek() != .null { uncountableReason = "requests the first available of several device types" }
            try cursor.skip()
        case "capacity":
            if try cursor.peek() != .null { uncountableReason = "requests part of a device" }
            try cursor.skip()
        default: try cursor.skip()
        }
    }
}
