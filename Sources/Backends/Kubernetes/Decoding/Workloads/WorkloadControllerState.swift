import ClusterModel

/// What the `spec` and the `status` of a controller say.
struct WorkloadControllerState {
    let kind: String
    private(set) var replicas: Int?
    private(set) var minReadySeconds = 0
    private(set) var template: PodTemplate?
    /// See ``Workload/restingLabels``.
    private(set) var scaledToZeroLabels: Labels?
    private(set) var revisions = StatefulSetRevisions()
    private(set) var isOrdered: Bool
    /// Why it cannot make pods; nil where its status does not say so.
    private(set) var failure: String?
    private var job = JobFailureRules()
    /// See ``Workload/isRecreated``.
    private(set) var isRecreated = false
    private var hasSurge = true
    private var isPaused = false

    init(_ kind: String) {
        self.kind = kind
        isOrdered = kind == "StatefulSet"
    }

    /// Whether the rollout of a single pod starts the new one before the old one ends. A paused rollout brings no new pod.
    var surges: Bool { kind == "Deployment" && hasSurge && !isRecreated && !isPaused }

    /// Why a pod of it that leaves now would not come back, or would come back to where it was.
    var evictionRisk: EvictionRisk? {
        failure.map { .failedCreation(kind, $0) } ?? job.evictionRisk(template) ?? template.flatMap(\.evictionRisk)
    }

    var indexFailureLimit: JobIndexFailureLimit? { job.indexFailureLimit(template) }
    var jobFailures: JobFailureCount? { kind == "Job" ? job.failures(of: template) : nil }

    mutating func readSpec(_ cursor: inout JSONCursor, _ shared: ParseCache) throws {
        try cursor.object { cursor, key in
            switch key {
            case "replicas": replicas = try cursor.integer(in: 0...Int(Int32.max))
            case "minReadySeconds": minReadySeconds = try cursor.integer(in: 0...Int(Int32.max)) ?? 0
            case "template" where Self.podCreatingKinds.contains(kind) && replicas != 0:
                template = try PodTemplate(json: &cursor, shared)
            // Each Deployment keeps ten ReplicaSets without pods, of which nobody asks.
            case "template" where replicas == 0 && kind != "ReplicaSet":
                try cursor.object(at: "metadata") { metadata in
                    try metadata.object(at: "labels") { scaledToZeroLabels = try $0.map() }
                }
            case "strategy" where kind == "Deployment": try readStrategy(&cursor)
            case "paused" where kind == "Deployment": isPaused = try cursor.boolean()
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
        case "Deployment", "ReplicaSet", "ReplicationController": failure = try Self.failure(&cursor)
        default: try cursor.skip()
        }
    }

    private static let podCreatingKinds: Set<String> = ["ReplicaSet", "ReplicationController", "StatefulSet", "Job"]

    private static func failure(_ cursor: inout JSONCursor) throws -> String? {
        var failure: String?
        try cursor.object(at: "conditions") { cursor in
            try StatusCondition.each(&cursor) { condition in
                if condition.isTrue, condition.is("ReplicaFailure") { failure = condition.reason?.text ?? "" }
            }
        }
        return failure
    }

    private mutating func readStrategy(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "type": isRecreated = try cursor.text() == "Recreate"
            case "rollingUpdate":
                try cursor.object { cursor, key in
                    switch key {
                    case "maxSurge": hasSurge = try !["0", "0%"].contains(cursor.scalar() ?? "") && hasSurge
                    // The old pod goes at once where none has to be there.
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
    /// Whether a `maxUnavailable` lets the only pod be away; percentages round down.
    fileprivate var allowsOnlyPodUnavailable: Bool {
        switch self {
        case .count(let count): count > 0
        case .percent(let percent): percent >= 100
        }
    }
}
