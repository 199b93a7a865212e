import ClusterModel

/// The failure limits of a Job, which decide what an eviction of one of its pods does to the Job.
///
/// Source: `pkg/controller/job` of Kubernetes.
struct JobFailureRules: Hashable {
    /// The Job's `backoffLimit`. Nil if the field is not set, so that the API server's default applies.
    private var backoffLimit: Int?
    private var backoffLimitPerIndex: Int?
    private var maxFailedIndexes: Int?
    /// The first rule that matches decides.
    private var podFailurePolicy: [PodFailurePolicyRule] = []
    private var failed = 0
    private var failedIndexes = 0
    /// True if the Job has already succeeded or failed, and its last pods are terminating.
    private var isFinished = false

    /// The pod annotation of an indexed Job that says how many earlier pods with the same completion index have failed.
    static let failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
    static let terminalConditions: Set<String> = ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]

    /// The Job's failure limit and count. Nil if an eviction does not count as a failure.
    ///
    /// - Parameter template: the Job's pod template.
    func failureCount(of template: PodTemplate?) -> JobFailureCount? {
        // The default `backoffLimit` is 6. If the Job has `backoffLimitPerIndex`, the API server sets no default limit
        // for the whole Job.
        guard let limit = backoffLimit ?? (backoffLimitPerIndex == nil ? 6 : nil), !isFinished,
            countsEvictionAsFailure(template)
        else { return nil }
        return JobFailureCount(limit: limit, count: failed)
    }

    /// Returns a risk if `podFailurePolicy` would fail the Job, or the pod's index, after one eviction.
    func evictionRisk(_ template: PodTemplate?) -> EvictionRisk? {
        if isFinished { return nil }
        let rules = matchingRules(template).compactMap(\.self)
        if let rule = rules.first(where: { $0.action == .failJob }) {
            return Self.jobFailureRisk(
                """
                an eviction would fail its whole Job. The podFailurePolicy specifies FailJob for \(rule.reason)
                """
            )
        }
        if let rule = rules.first(where: { $0.action == .failIndex }) {
            return Self.jobFailureRisk(
                "\(indexFailureMessage). The podFailurePolicy specifies FailIndex for \(rule.reason)"
            )
        }
        return nil
    }

    /// The number of failures that each completion index of the Job may have. Nil without `backoffLimitPerIndex`, or if
    /// an eviction does not count as a failure.
    func indexFailureLimit(_ template: PodTemplate?) -> JobPerIndexFailureLimit? {
        guard let backoffLimitPerIndex, !isFinished, countsEvictionAsFailure(template) else { return nil }
        let why: LocalizableMessage =
            "\(indexFailureMessage). Evictions count as failures, and the index has no retries left (backoffLimitPerIndex is \(backoffLimitPerIndex))"
        return JobPerIndexFailureLimit(failures: backoffLimitPerIndex, risk: Self.jobFailureRisk(why))
    }

    private var indexFailureMessage: LocalizableMessage {
        guard let maxFailedIndexes, failedIndexes >= maxFailedIndexes else {
            return "an eviction would permanently fail its Job index"
        }
        return """
            an eviction would fail its Job index and, with maxFailedIndexes set to \(maxFailedIndexes), the whole Job
            """
    }

    /// Warns that an eviction would fail the Job. The advice is for future Jobs, because `podFailurePolicy` is
    /// immutable.
    private static func jobFailureRisk(_ why: LocalizableMessage) -> EvictionRisk {
        .forbidden(
            why: why,
            fix:
                """
                use --jobs wait:DURATION to let the Job finish; in future Jobs, make the first podFailurePolicy rule \
                ignore DisruptionTarget
                """
        )
    }

    private func countsEvictionAsFailure(_ template: PodTemplate?) -> Bool {
        matchingRules(template).contains { $0?.action != .ignore }
    }

    /// Returns the first matching `podFailurePolicy` rule for each exit code of an eviction (143 and 137). A nil entry
    /// means that the eviction counts as an ordinary pod failure.
    private func matchingRules(_ template: PodTemplate?) -> [PodFailurePolicyRule?] {
        PodFailurePolicyRule.evictionExitCodes.map { code in podFailurePolicy.first { $0.matches(code, template) } }
    }
}

/// An indexed Job allows `failures` failed pods for each index. `risk` applies if an eviction would exceed that limit.
struct JobPerIndexFailureLimit: Hashable {
    var failures: Int
    var risk: EvictionRisk
}

// MARK: Reading

extension JobFailureRules {
    func readsSpec(_ key: JSONStringSlice) -> Bool {
        key.is("backoffLimit") || key.is("backoffLimitPerIndex") || key.is("maxFailedIndexes")
            || key.is("podFailurePolicy")
    }

    mutating func readSpec(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        case "backoffLimit": backoffLimit = try cursor.integer(in: 0...Int(Int32.max))
        case "backoffLimitPerIndex": backoffLimitPerIndex = try cursor.integer(in: 0...Int(Int32.max))
        case "maxFailedIndexes": maxFailedIndexes = try cursor.integer(in: 0...Int(Int32.max))
        default:
            try cursor.object(at: "rules") { podFailurePolicy = try $0.list { try PodFailurePolicyRule(json: &$0) } }
        }
    }

    mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "failed": failed = try cursor.integer(in: 0...Int(Int32.max)) ?? 0
            case "failedIndexes": failedIndexes = Self.indexCount(try cursor.text())
            case "conditions":
                try StatusCondition.each(&cursor) { condition in
                    if condition.isTrue, Self.terminalConditions.contains(condition.name) { isFinished = true }
                }
            default: try cursor.skip()
            }
        }
    }

    /// Counts the indexes in a list such as `1,3-5`.
    private static func indexCount(_ intervals: String) -> Int {
        intervals.split(separator: ",").reduce(0) { sum, interval in
            let ends = interval.split(separator: "-").compactMap { Int($0) }
            return sum + (ends.last ?? 0) - (ends.first ?? 1) + 1
        }
    }
}
