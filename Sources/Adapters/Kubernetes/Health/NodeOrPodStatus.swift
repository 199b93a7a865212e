import BackendAPI

/// The status fields of a node or a pod that the health report needs.
struct NodeOrPodStatus {
    struct Condition {
        var type: String
        var status: String
        var message: String
    }

    var head = ObjectMetadata()
    var conditions: [Condition] = []
    private var phase = ""
    /// The first container in the waiting state, with its reason.
    private var waiting: (name: String, reason: String, message: String)?
    private var restarts = 0

    init(json cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "metadata": try head.read(&cursor, annotations: .none)
            case "status": try readStatus(&cursor)
            default: try cursor.skip()
            }
        }
    }

    private mutating func readStatus(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "phase": phase = try cursor.text()
            case "conditions":
                try cursor.array { cursor in
                    let fields = try cursor.map()
                    let condition = Condition(
                        type: fields["type"] ?? "",
                        status: fields["status"] ?? "",
                        message: fields["message"] ?? ""
                    )
                    conditions.append(condition)
                }
            case "containerStatuses", "initContainerStatuses": try cursor.array { try readContainer(&$0) }
            default: try cursor.skip()
            }
        }
    }

    private mutating func readContainer(_ cursor: inout JSONCursor) throws {
        var name = ""
        var count = 0
        var reason: (String, String)?
        try cursor.object { cursor, key in
            switch key {
            case "name": name = try cursor.text()
            case "restartCount": count = try cursor.integer() ?? 0
            case "state":
                try cursor.object(at: "waiting") { cursor in
                    let fields = try cursor.map()
                    reason = (fields["reason"] ?? "", fields["message"] ?? "")
                }
            default: try cursor.skip()
            }
        }
        guard let reason, waiting == nil else { return }
        waiting = (name, reason.0, reason.1)
        restarts = count
    }

    /// The pod's problem. Nil if it has none.
    var problem: PodProblem? {
        if head.isTerminating { return nil }
        if let waiting, waiting.reason == "CrashLoopBackOff" {
            let kind = PodProblem.Kind.crashLooping(container: waiting.name, restarts: restarts)
            return PodProblem(pod: head.id, kind: kind, message: waiting.message)
        }
        if let waiting, !["", "ContainerCreating", "PodInitializing"].contains(waiting.reason) {
            let kind = PodProblem.Kind.waiting(container: waiting.name, reason: waiting.reason)
            return PodProblem(pod: head.id, kind: kind, message: waiting.message)
        }
        guard phase == "Pending" else { return nil }
        let scheduled = conditions.first { $0.type == "PodScheduled" && $0.status == "False" }
        return PodProblem(pod: head.id, kind: .pending, message: scheduled?.message ?? "")
    }
}
