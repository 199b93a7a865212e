/// A rule of a Job's `podFailurePolicy`, asked about evicted pods.
struct PodFailurePolicyRule: Hashable {
    enum Action: String {
        case ignore = "Ignore"
        case count = "Count"
        case failIndex = "FailIndex"
        case failJob = "FailJob"
    }

    private(set) var action = Action.count
    /// Nil where it asks for conditions of the pod.
    private var codes: ExitCodes?
    private var matchesDisruptionTarget = false

    private struct ExitCodes: Hashable {
        var values: Set<Int> = []
        var areExcluded = false
        /// Nil for any.
        var container: String?
    }

    /// How containers end that are told to, and those that do not obey.
    static let exitCodes = [143, 137]

    /// Whether it decides about an evicted pod whose containers end with this code.
    ///
    /// - Parameter template: tells which containers have ended before.
    func matches(_ code: Int, _ template: PodTemplate?) -> Bool {
        guard let codes else { return matchesDisruptionTarget }
        if let container = codes.container, template?.isPlainInitContainer(in: container) == true { return false }
        return codes.values.contains(code) != codes.areExcluded
    }

    /// What of an eviction it is about.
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
