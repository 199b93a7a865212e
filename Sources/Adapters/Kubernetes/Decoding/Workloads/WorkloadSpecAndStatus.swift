import ClusterModel

/// The relevant fields of a workload controller's `spec` and `status`.
struct WorkloadSpecAndStatus {
    let kind: String
    private(set) var replicas: Int?
    private(set) var minReadySeconds = 0
    private(set) var template: PodTemplate?
    /// The labels of the pod template, if the controller is scaled to zero.
    private(set) var scaledToZeroLabels: Labels?
    private(set) var revisions = StatefulSetRevisions()
    private(set) var isOrdered: Bool
    /// The reason why the controller cannot create pods, if its status has one.
    private(set) var replicaFailure: String?
    private var job = JobFailureRules()
    private(set) var hasRecreateStrategy = false
    private var hasSurge = true

    init(_ kind: String) {
        self.kind = kind
        isOrdered = kind == "StatefulSet"
    }

    /// True if a rollout of this Deployment starts the new pod before it stops its only old pod. Its program
    /// then tolerates a second copy, and the new pod becomes Ready beside the old one.
    var startsNewPodFirst: Bool { kind == "Deployment" && hasSurge && !hasRecreateStrategy }

    /// Set if an evicted pod would get no replacement, or the replacement would return to the same node.
    var evictionRisk: EvictionRisk? {
        replicaFailure.map { .failedCreation(kind, $0) } ?? job.evictionRisk(template)
            ?? template.flatMap(\.evictionRisk)
    }

    /// The reason with which the Job would fail after too many evictions.
    var jobFailureReason: String {
        job.evictionRisk(template) != nil
            ? "PodFailurePolicy" : indexFailureLimit != nil ? "FailedIndexes" : "BackoffLimitExceeded"
    }

    var indexFailureLimit: JobPerIndexFailureLimit? { job.indexFailureLimit(template) }
    var jobFailures: JobFailureCount? { kind == "Job" ? job.failureCount(of: template) : nil }

    mutating func readSpec(_ cursor: inout JSONCursor, _ shared: JSONParseCache) throws {
        try cursor.object { cursor, key in
            switch key {
            case "replicas": replicas = try cursor.integer(in: 0...Int(Int32.max))
            case "minReadySeconds": minReadySeconds = try cursor.integer(in: 0...Int(Int32.max)) ?? 0
            case "template" where Self.podCreatingKinds.contains(kind) && replicas != 0:
                template = try PodTemplate(json: &cursor, shared)
            // Read the template's labels if the controller is scaled to zero. Skip ReplicaSets, because each Deployment
            // keeps ten old, empty ones.
            case "template" where replicas == 0 && kind != "ReplicaSet":
                try cursor.object(at: "metadata") { metadata in
                    try metadata.object(at: "labels") { scaledToZeroLabels = try $0.map() }
                }
            case "strategy" where kind == "Deployment": try readStrategy(&cursor)
            case "podManagementPolicy": isOrdered = try cursor.text() != "Parallel" && isOrdered
            case "updateStrategy" where kind == "StatefulSet": try revisions.readStrategy(&cursor)
            case _ where kind == "Job" && job.readsSpec(key): try job.readSpec(key, &cursor)
            case "ordinals": try cursor.object(at: "start") { revisions.start = try $0.integer() ?? 0 }
            default: try cursor.skip()
            }
        }
    }

    mutating func readStatus(_ cursor: inout JSONCursor) throws {
        switch kind {
        case "StatefulSet": try revisions.readStatus(&cursor)
        case "Job": try job.readStatus(&cursor)
        case "Deployment", "ReplicaSet", "ReplicationController": replicaFailure = try Self.replicaFailure(&cursor)
        default: try cursor.skip()
        }
    }

    private static let podCreatingKinds: Set<String> = ["ReplicaSet", "ReplicationController", "StatefulSet", "Job"]

    private static func replicaFailure(_ cursor: inout JSONCursor) throws -> String? {
        var failure: String?
        try cursor.object(at: "conditions") { cursor in
            try StatusCondition.each(&cursor) { condition in
                if condition.isTrue, condition.is("ReplicaFailure") {
                    failure = (condition.message ?? condition.reason)?.text ?? ""
                }
            }
        }
        return failure
    }

    private mutating func readStrategy(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "type": hasRecreateStrategy = try cursor.text() == "Recreate"
            case "rollingUpdate":
                try cursor.object { cursor, key in
                    switch key {
                    case "maxSurge": hasSurge = try !["0", "0%"].contains(cursor.scalar() ?? "") && hasSurge
                    // If `maxUnavailable` allows the only pod to be unavailable, a rollout stops the old pod without
                    // waiting for the new pod.
                    case "maxUnavailable":
                        let maxUnavailable = try cursor.scalar().flatMap { CountOrPercent($0) }
                        hasSurge = hasSurge && maxUnavailable?.allowsOnlyPodUnavailable != true
                    default: try cursor.skip()
                    }
                }
            default: try cursor.skip()
            }
        }
    }
}

extension CountOrPercent {
    /// True if this `maxUnavailable` lets the only pod of a Deployment be down. Percentages round down, so 99% means 0
    /// pods.
    fileprivate var allowsOnlyPodUnavailable: Bool {
        switch self {
        case .count(let count): count > 0
        case .percent(let percent): percent >= 100
        }
    }
}
