import ClusterModel

/// The failure policy of a JobSet, which can create all its Jobs again when one of them fails.
struct JobSet: Hashable {
    private struct Rule: Hashable {
        var action = ""
        var reasons: [String] = []
        var targets: [String] = []
        var messagePatterns: [String] = []
    }

    static let kind = "JobSet"
    /// The label of a Job that says how often its JobSet had restarted when it created the Job.
    static let attemptLabel = "jobset.sigs.k8s.io/restart-attempt"
    private static let failAction = "FailJobSet"

    private(set) var id = PodID(namespace: "", name: "")
    private var rules: [Rule] = []
    private var maxRestarts = 0
    private var restarts = 0
    private var countedRestarts = 0

    init(json cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        var head = ObjectMetadata()
        var status: [String: String] = [:]
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, shared, annotations: .none)
            case "spec": try cursor.object(at: "failurePolicy") { try readPolicy(&$0) }
            case "status": status = try cursor.map()
            default: try cursor.skip()
            }
        }
        id = head.id
        restarts = status["restarts"].flatMap { Int32($0) }.map(Int.init) ?? 0
        countedRestarts = status["restartsCountTowardsMax"].flatMap { Int32($0) }.map(Int.init) ?? restarts
    }

    private mutating func readPolicy(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "maxRestarts": maxRestarts = try cursor.integer(in: 0...Int(Int32.max)) ?? 0
            case "rules": rules = try cursor.list { try Self.rule(&$0) }
            default: try cursor.skip()
            }
        }
    }

    private static func rule(_ cursor: inout JSONCursor) throws -> Rule {
        var rule = Rule()
        try cursor.object { cursor, key in
            switch key {
            case "action": rule.action = try cursor.text()
            case "onJobFailureReasons": rule.reasons = try cursor.strings()
            case "targetReplicatedJobs": rule.targets = try cursor.strings()
            case "onJobFailureMessagePatterns": rule.messagePatterns = try cursor.strings()
            default: try cursor.skip()
            }
        }
        return rule
    }

    /// How many more failures of this Job the JobSet survives.
    ///
    /// - Parameter attempt: the Job's `attemptLabel`. JobSets are not watched, so only this shows later restarts.
    func restartsLeft(afterFailureOf job: String, reason: String, attempt: Int) -> Int {
        // The first matching rule decides. The message of a future failure is unknown, so assume the worse match.
        let action = rules.first { rule in
            (rule.reasons.isEmpty || rule.reasons.contains(reason))
                && (rule.targets.isEmpty || rule.targets.contains { job.hasPrefix("\(id.name)-\($0)-") })
                && (rule.messagePatterns.isEmpty || rule.action == Self.failAction)
        }?.action
        if action == Self.failAction { return 0 }
        if action?.hasSuffix("IgnoreMaxRestarts") == true { return .max }
        return max(0, maxRestarts - countedRestarts - max(0, attempt - restarts))
    }
}
