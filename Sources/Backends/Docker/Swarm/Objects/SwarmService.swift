import ClusterModel

/// A service, as `GET /services` tells it.
struct SwarmService: Hashable, Sendable {
    var json: JSONValue

    enum Mode: Hashable {
        case replicated(Int)
        case global
        /// Runs to its end; every update, of a label alone too, runs it again.
        case job
    }

    var id: String { json["ID"].text }
    var version: Int64 { json["Version"]["Index"].intValue }
    var spec: JSONValue { json["Spec"] }
    var name: String { spec["Name"].text }
    var labels: [String: String] { spec["Labels"].labels }
    var template: JSONValue { spec["TaskTemplate"] }
    var updateState: String { json["UpdateStatus"]["State"].text }

    /// Its tasks belong to their hosts: each has one, which starts and ends there.
    var runsOnEachHost: Bool { spec["Mode"]["Global"] != .null || spec["Mode"]["GlobalJob"] != .null }

    var mode: Mode {
        let mode = spec["Mode"].members
        if let replicated = mode["Replicated"] {
            return .replicated(replicated["Replicas"] == .null ? 1 : Int(replicated["Replicas"].intValue))
        }
        return mode["Global"] == nil ? .job : .global
    }

    /// A task that has stopped gets a successor without anybody's doing.
    var replacesStopped: Bool {
        let policy = template["RestartPolicy"]
        return policy["Condition"].text != "none" && policy["MaxAttempts"].intValue == 0
    }

    /// `docker service rollback` would change something.
    var hasEarlierVersion: Bool { json["PreviousSpec"] != .null && json["PreviousSpec"] != spec }

    /// Somebody's own rollout is under way, or has stopped half-way: another update would go on with it.
    var hasExternalUpdate: Bool {
        ["updating", "paused", "rollback_started", "rollback_paused"].contains(updateState)
            && !TemporaryServiceChange.isApplied(on: spec)
    }

    /// That rollout in words, and what ends it; nil where there is none.
    var blockingUpdate: (words: String, fix: String)? {
        guard hasExternalUpdate else { return nil }
        let isPaused = updateState.hasSuffix("paused")
        // Docker keeps one earlier version, which a rollback has brought back already.
        let isRollback = updateState.hasPrefix("rollback")
        let end =
            isPaused ? "repair what stopped it, then run `docker service update \(name)`" : "wait until it is over"
        return (
            "\(isRollback ? "a rollback" : "an update") of \(name) \(isPaused ? "has paused" : "is under way")",
            isRollback ? end : "\(end), or take it back with `docker service rollback \(name)`"
        )
    }

    /// Ports of the host that a task binds.
    var hostPorts: [HostPort] {
        spec["EndpointSpec"]["Ports"].elements.filter {
            $0["PublishMode"].text == "host" && $0["PublishedPort"].intValue > 0
        }
        .map { HostPort(port: Int($0["PublishedPort"].intValue), protocol: $0["Protocol"].text.uppercased()) }
    }
}

extension SwarmService {
    /// `STACK/SERVICE`, or `default/SERVICE` for one that belongs to no stack.
    var qualifiedName: PodID {
        let stack = labels["com.docker.stack.namespace"] ?? ""
        guard !stack.isEmpty, stack != "default", name.hasPrefix("\(stack)_"), name.count > stack.count + 1 else {
            return PodID(namespace: "default", name: name)
        }
        return PodID(namespace: stack, name: String(name.dropFirst(stack.count + 1)))
    }

    var workload: WorkloadID { WorkloadID(kind: kind, namespace: qualifiedName.namespace, name: qualifiedName.name) }

    var kind: String {
        switch mode {
        case .replicated: WorkloadID.serviceKind
        case .global: WorkloadID.globalServiceKind
        case .job: "Job"
        }
    }
}
