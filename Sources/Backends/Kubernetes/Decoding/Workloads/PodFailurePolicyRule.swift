/// A rule of a Job's `podFailurePolicy`, as it applies to evicted pods.
struct PodFailurePolicyRule: Hashable {
    enum Action: String {
        case ignore = "Ignore"
        case count = "Count"
        case failIndex = "FailIndex"
        case failJob = "FailJob"
    }

    private(set) var action = Action.count
    /// The rule's `onExitCodes`. Nil if the rule matches pod conditions instead.
    private var codes: ExitCodes?
    private var matchesDisruptionTarget = false

    private struct ExitCodes: Hashable {
        var values: Set<Int> = []
        var areExcluded = false
        /// The container's name. Nil matches every container.
        var container: String?
    }

    /// The exit codes of evicted containers: 143 after SIGTERM, and 137 after SIGKILL.
    static let exitCodes = [143, 137]

    /// True if the rule matches an evicted pod whose containers exit with this code.
    ///
    /// - Parameter template: the Job's pod template, used to recognize the init containers. They have already finished
    ///   when the pod is evicted.
    func matches(_ code: Int, _ template: PodTemplate?) -> Bool {
        guard let codes else { return matchesDisruptionTarget }
        if let container = codes.container, template?.isPlainInitContainer(in: container) == true { return false }
        return codes.values.contains(code) != codes.areExcluded
    }

    /// A text for messages. It names the pod condition or exit code that makes this rule match an eviction.
    var reason: String {
        guard let codes else { return "DisruptionTarget, which every eviction sets" }
        let code = Self.exitCodes.first { codes.values.contains($0) != codes.areExcluded } ?? 0
        return "exit code \(code), with which evicted containers end"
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
        self.codes = codes
    }
}
