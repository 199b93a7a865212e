/// A rule of a Job's `podFailurePolicy`, as it applies to evicted pods.
struct PodFailurePolicyRule: Hashable {
    enum Action: String {
        case ignore = "Ignore"
        case count = "Count"
        case failIndex = "FailIndex"
        case failJob = "FailJob"
    }

    private(set) var action = Action.count
    /// Nil if the rule matches pod conditions instead.
    private var onExitCodes: ExitCodes?
    private var matchesDisruptionTarget = false

    private struct ExitCodes: Hashable {
        var values: Set<Int> = []
        var areExcluded = false
        /// The container's name. Nil matches every container.
        var container: String?
    }

    /// 143 after SIGTERM, and 137 after SIGKILL.
    static let evictionExitCodes = [143, 137]

    /// True if the rule matches an evicted pod whose containers exit with this code. Ignores the init containers of
    /// `template`, which have already finished.
    func matches(_ code: Int, _ template: PodTemplate?) -> Bool {
        guard let onExitCodes else { return matchesDisruptionTarget }
        if let container = onExitCodes.container, template?.isPlainInitContainer(in: container) == true { return false }
        return onExitCodes.values.contains(code) != onExitCodes.areExcluded
    }

    /// A text for messages. It names the pod condition or exit code that makes this rule match an eviction.
    var reason: String {
        guard let onExitCodes else { return "DisruptionTarget, a condition that every eviction sets" }
        let code = Self.evictionExitCodes.first { onExitCodes.values.contains($0) != onExitCodes.areExcluded } ?? 0
        return "exit code \(code), which an evicted container can return"
    }
}

extension PodFailurePolicyRule {
    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "action": action = try Action(rawValue: cursor.text()) ?? .count
            case "onExitCodes": if try cursor.peek() == .null { try cursor.skip() } else { try readCodes(&cursor) }
            case "onPodConditions":
                try cursor.array { cursor in
                    let pattern = try cursor.map()
                    let isOfEviction = pattern["type"] == "DisruptionTarget" && pattern["status"] ?? "True" == "True"
                    matchesDisruptionTarget = matchesDisruptionTarget || isOfEviction
                }
            default: try cursor.skip()
            }
        }
    }

    private mutating func readCodes(_ cursor: inout JSONCursor) throws {
        var codes = ExitCodes()
        try cursor.object { cursor, key in
            switch key {
            case "containerName": codes.container = try cursor.scalar()
            case "operator": codes.areExcluded = try cursor.text() == "NotIn"
            case "values": codes.values = Set(try cursor.list { try $0.integer() ?? 0 })
            default: try cursor.skip()
            }
        }
        self.onExitCodes = codes
    }
}
