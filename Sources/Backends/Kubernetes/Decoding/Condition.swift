/// One entry of a status's conditions.
struct Condition {
    private var type: JSONSpan?
    private(set) var isTrue = false
    private(set) var reason: JSONSpan?
    private(set) var message: JSONSpan?
    /// When its status was another one last.
    private(set) var changed: JSONSpan?
    /// When it was looked at last; nodes say so.
    private(set) var reported: JSONSpan?

    /// Its type.
    var name: String { type?.text ?? "" }

    func `is`(_ name: StaticString) -> Bool { type?.is(name) ?? false }

    static func each(
        _ cursor: inout JSONCursor,
        _ shared: SharedParts = SharedParts(),
        _ body: (Condition) throws -> Void
    ) throws {
        try cursor.array { cursor in
            var condition = Condition()
            try cursor.object { cursor, key in
                switch key {
                case "type": condition.type = try cursor.spanIfText()
                case "status": condition.isTrue = try cursor.spanIfText()?.is("True") ?? false
                case "reason": condition.reason = try cursor.spanIfText()
                case "lastTransitionTime":
                    condition.changed = try shared.own(.nothing, &cursor) { try $0.spanIfText() }
                case "message": condition.message = try shared.own(.nothing, &cursor) { try $0.spanIfText() }
                case "lastHeartbeatTime": condition.reported = try cursor.spanIfText()
                default: try shared.skip(&cursor)
                }
            }
            try body(condition)
        }
    }
}
