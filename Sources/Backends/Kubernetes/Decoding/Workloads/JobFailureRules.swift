import ClusterModel

/// What becomes of a Job when one of its pods is evicted.
///
/// Source: `pkg/controller/job` of Kubernetes.
struct JobFailureRules: Hashable {
    /// The Job's `backoffLimit`; nil where the API server sets it.
    private var backoffLimit: Int?
    /// Its `backoffLimitPerIndex`.
    private var backoffLimitPerIndex: Int?
    private var maxFailedIndexes: Int?
    /// Its `podFailurePolicy`: the first rule that fits decides.
    private var policy: [PodFailurePolicyRule] = []
    private var failed = 0
    private var failedIndexes = 0
    /// It has succeeded or failed already, and its last pods are ending.
    private var isFinished = false

    /// Says how often pods of the same index have failed before this one.
    static let failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
    static let terminalConditions: Set<String> = ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]

    /// How many pods may still fail; nil where an eviction is none of these failures.
    ///
    /// - Parameter template: what the Job makes its pods from.
    func failures(of template: PodTemplate?) -> JobFailureCount? {
        // With a limit for each index the API server sets none for the whole Job.
        guard let limit = backoffLimit ?? (backoffLimitPerIndex == nil ? 6 : nil), !isFinished,
            countsEvictionAsFailure(template)
        else { return nil }
        return JobFailureCount(limit: limit, count: failed)
    }

    /// Why no pod may be evicted, however few have failed.
    func evictionRisk(_ template: PodTemplate?) -> EvictionRisk? {
        if isFinished { return nil }
        let rules = matchingRules(template).compactMap(\.self)
        if let rule = rules.first(where: { $0.action == .failJob }) {
            return Self.jobFailureRisk(
                "its Job would fail as a whole: the podFailurePolicy says FailJob for \(rule.reason)"
            )
        }
        if let rule = rules.first(where: { $0.action == .failIndex }) {
            return Self.jobFailureRisk("\(indexFailureMessage): the podFailurePolicy says FailIndex for \(rule.reason)")
        }
        return nil
    }

    /// How often the pods of one index may fail; nil where the index has no limit of its own.
    func indexFailureLimit(_ template: PodTemplate?) -> JobIndexFailureLimit? {
        guard let backoffLimitPerIndex, !isFinished, countsEvictionAsFailure(template) else { return nil }
        let why: LocalizableMessage =
            "\(indexFailureMessage): it allows no further failure (backoffLimitPerIndex \(backoffLimitPerIndex)), and an eviction is one"
        return JobIndexFailureLimit(failures: backoffLimitPerIndex, risk: Self.jobFailureRisk(why))
    }

    private var indexFailureMessage: LocalizableMessage {
        guard let maxFailedIndexes, failedIndexes >= maxFailedIndexes else {
            return "its index of the Job would fail for good"
        }
        return "its index and the whole Job (maxFailedIndexes \(maxFailedIndexes)) would fail for good"
    }

    /// A Job keeps its policy for life.
    private static func jobFailureRisk(_ why: LocalizableMessage) -> EvictionRisk {
        .forbidden(
            why: why,
            fix:
                "use --jobs wait:DURATION; in later Jobs, let the first rule of podFailurePolicy ignore DisruptionTarget"
        )
    }

    private func countsEvictionAsFailure(_ template: PodTemplate?) -> Bool {
        matchingRules(template).contains { $0?.action != .ignore }
    }

    /// The rule that decides, for each way in which containers end; nil where none fits, and the failure counts.
    private func matchingRules(_ template: PodTemplate?) -> [PodFailurePolicyRule?] {
        PodFailurePolicyRule.exitCodes.map { code in policy.first { $0.matches(code, template) } }
    }
}

/// How often the pods of one index of a Job may fail, and what keeps the next one from being evicted.
struct JobIndexFailureLimit: Hashable {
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
        default: try cursor.object(at: "rules") { policy = try $0.list { try PodFailurePolicyRule(json: &$0) } }
        }
    }

    mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "failed": failed = try cursor.integer(in: 0...Int(Int32.max)) ?? 0
            case "failedIndexes": failedIndexes = Self.count(try cursor.text())
            case "conditions":
                try StatusCondition.each(&cursor) { condition in
                    if condition.isTrue, Self.terminalConditions.contains(condition.name) { isFinished = true }
                }
            default: try cursor.skip()
            }
        }
    }

    /// How many numbers `1,3-5` stands for.
    private static func count(_ intervals: String) -> Int {
        intervals.split(separator: ",").reduce(0) { sum, interval in
            let ends = interval.split(separator: "-").compactMap { Int($0) }
            return sum + (ends.last ?? 0) - (ends.first ?? 1) + 1
        }
    }
}
