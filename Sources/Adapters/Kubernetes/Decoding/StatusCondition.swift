/// One entry of `status.conditions`.
struct StatusCondition {
    private var type: JSONStringSlice?
    private(set) var isTrue = false
    private(set) var reason: JSONStringSlice?
    private(set) var message: JSONStringSlice?
    private(set) var lastTransitionTime: JSONStringSlice?
    /// The time when the kubelet last reported the condition. Only node conditions have this field.
    private(set) var lastHeartbeatTime: JSONStringSlice?

    /// The condition's `type`.
    var name: String { type?.text ?? "" }

    func `is`(_ name: StaticString) -> Bool { type?.is(name) ?? false }

    static func each(
        _ cursor: inout JSONCursor,
        _ shared: JSONParseCache = JSONParseCache(),
        _ body: (StatusCondition) throws -> Void
    ) throws {
        try cursor.array { cursor in
            var condition = StatusCondition()
            try cursor.object { cursor, key in
                switch key {
                case "type": condition.type = try cursor.stringSlice()
                case "status": condition.isTrue = try cursor.stringSlice()?.is("True") ?? false
                case "reason": condition.reason = try cursor.stringSlice()
                case "lastTransitionTime":
                    condition.lastTransitionTime = try shared.variableField(.ignored, &cursor) { try $0.stringSlice() }
                case "message": condition.message = try shared.variableField(.ignored, &cursor) { try $0.stringSlice() }
                case "lastHeartbeatTime": condition.lastHeartbeatTime = try cursor.stringSlice()
                default: try shared.skip(&cursor)
                }
            }
            try body(condition)
        }
    }
}
