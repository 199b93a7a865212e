import ClusterModel

/// What becomes of a Job when one of its pods is evicted.
///
/// Source: `pkg/controller/job` of Kubernetes.
struct JobFailureRules: Hashable {
    /// The Job's `backoffLimit`; nil where the API server sets it.
    private var limit: Int?
    /// Its `backoffLimitPerIndex`.
    private var indexLimit: Int?
    private var mostFailedIndexes: Int?
    /// Its `podFailurePolicy`: the first rule that fits decides.
    private var policy: [PodFailurePolicyRule] = []
    private var failed = 0
    private var failedIndexes = 0
    /// It has succeeded or failed already, and its last pods are ending.
    private var isOver = false

    /// Says how often pods of the same index have failed before this one.
    static let failuresAnnotation = "batch.kubernetes.io/job-index-failure-count"
    static let lastConditions: Set<String> = ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]

    /// How many pods may still fail; nil where an eviction is none of these failures.
    ///
    /// - Parameter template: what the Job makes its pods from.
    func failures(of template: PodTemplate?) -> JobFailureCount? {
        // With a limit for each index the API server sets none for the whole Job.
        guard let limit = limit ?? (indexLimit == nil ? 6 : nil), !isOver, counts(template) else { return nil }
        return JobFailureCount(limit: limit, count: failed)
    }

    /// Why no pod may be evicted, however few have failed.
    func hindrance(_ template: PodTemplate?) -> EvictionRisk? {
        if isOver { return nil }
        let answers = answers(template).compactMap(\.self)
        if let rule = answers.first(where: { $0.action == .failJob }) {
            return Self.loss("its Job would fail as a whole: the podFailurePolicy says FailJob for \(rule.reason)")
        }
        if let rule = answers.first(where: { $0.action == .failIndex }) {
            return Self.loss("\(lossOfIndex): the podFailurePolicy says FailIndex for \(rule.reason)")
        }
        return nil
    }

    /// How often the pods of one index may fail; nil where the index has no limit of its own.
    func limitOfIndex(_ template: PodTemplate?) -> JobIndexFailureLimit? {
        guard let indexLimit, !isOver, counts(template) else { return nil }
        let why: LocalizableMessage =
            "\(lossOfIndex): it allows no further failure (backoffLimitPerIndex \(indexLimit)), and an eviction is one"
        return JobIndexFailureLimit(failures: indexLimit, hindrance: Self.loss(why))
    }

    private var lossOfIndex: LocalizableMessage {
        guard let mostFailedIndexes, failedIndexes >= mostFailedIndexes else {
            return "its index of the Job would fail for good"
        }
        return "its index and the whole Job (maxFailedIndexes \(mostFailedIndexes)) would fail for good"
    }

    /// A Job keeps its policy for life.
    private static func loss(_ why: LocalizableMessage) -> EvictionRisk {
        .forbidden(
            why: why,
            fix:
                "use --jobs wait:DURATION; in later Jobs, let the first rule of podFailurePolicy ignore DisruptionTarget"
        )
    }

    private func counts(_ template: PodTemplate?) -> Bool {
        answers(template).contains { $0?.action != .ignore }
    }

    /// The rule that decides, for each way in which containers end; nil where none fits, and the failure counts.
    private func answers(_ template: PodTemplate?) -> [PodFailurePolicyRule?] {
        PodFailurePolicyRule.exitCodes.map { code in policy.first { $0.fits(code, template) } }
    }
}

/// How often the pods of one index of a Job may fail, and what keeps the next one from being evicted.
struct JobIndexFailureLimit: Hashable {
    var failures: Int
    var hindrance: EvictionRisk
}

// MARK: Reading

extension JobFailureRules {
    func readsSpec(_ key: JSONStringSlice) -> Bool {
        key.is("backoffLimit") || key.is("backoffLimitPerIndex") || key.is("maxFailedIndexes")
            || key.is("podFailurePolicy")
    }

    mutating func readSpec(_ key: JSONStringSlice, _ cursor: inout JSONCursor) throws {
        switch key {
        case "backoffLimit": limit = try cursor.integer(in: 0...Int(Int32.max))
        case "backoffLimitPerIndex": indexLimit = try cursor.integer(in: 0...Int(Int32.max))
        case "maxFailedIndexes": mostFailedIndexes = try cursor.integer(in: 0...Int(Int32.max))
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
                    if condition.isTrue, Self.lastConditions.contains(condition.name) { isOver = true }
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
