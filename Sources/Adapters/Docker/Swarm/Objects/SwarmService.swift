import ClusterModel

/// A Swarm service, from `GET /services`.
struct SwarmService: Hashable, Sendable {
    var json: JSONValue

    enum Mode: Hashable {
        case replicated(Int)
        case global
        /// A Swarm job, which runs to completion. Every update of the service, even of a label, runs the job again.
        case job
    }

    var id: String { json["ID"].text }
    var version: Int64 { json["Version"]["Index"].intValue }
    var spec: JSONValue { json["Spec"] }
    var name: String { spec["Name"].text }
    var labels: [String: String] { spec["Labels"].labels }
    var template: JSONValue { spec["TaskTemplate"] }
    var updateState: String { json["UpdateStatus"]["State"].text }

    /// True for a global service or a global job, which has one task on each host.
    var runsOnEachHost: Bool { spec["Mode"]["Global"] != .null || spec["Mode"]["GlobalJob"] != .null }

    var mode: Mode {
        let mode = spec["Mode"].members
        if let replicated = mode["Replicated"] {
            return .replicated(replicated["Replicas"] == .null ? 1 : Int(replicated["Replicas"].intValue))
        }
        return mode["Global"] == nil ? .job : .global
    }

    /// True if the service's restart policy has no limit on restarts.
    var alwaysReplacesStoppedTasks: Bool {
        let policy = template["RestartPolicy"]
        return policy["Condition"].text != "none" && policy["MaxAttempts"].intValue == 0
    }

    /// True if `docker service rollback` would change the service.
    var hasEarlierVersion: Bool { json["PreviousSpec"] != .null && json["PreviousSpec"] != spec }

    /// True if a service update that Evenkeel did not start is in progress or paused. Any change of the service by
    /// Evenkeel would continue that update.
    var hasExternalUpdate: Bool {
        ["updating", "paused", "rollback_started", "rollback_paused"].contains(updateState)
            && !TemporarySwarmServiceDrainEdits.isApplied(on: spec)
    }

    /// An unfinished service update that Evenkeel did not start: its description, and how the user can end it.
    var blockingUpdate: (words: String, fix: String)? {
        guard hasExternalUpdate else { return nil }
        let isPaused = updateState.hasSuffix("paused")
        // Do not suggest `docker service rollback` during a rollback. Docker keeps only one earlier version, so a
        // second rollback would undo the first.
        let isRollback = updateState.hasPrefix("rollback")
        let end =
            isPaused
            ? """
            find out why it paused with `docker service ps`, correct the problem, then resume with `docker \
            service update \(name)`
            """
            : "wait for it to finish"
        return (
            "\(isRollback ? "a rollback" : "an update") of \(name) \(isPaused ? "is paused" : "is in progress")",
            isRollback ? end : "\(end), or roll the service back with `docker service rollback \(name)`"
        )
    }

    /// The host ports that a task binds.
    var hostPorts: [HostPort] {
        spec["EndpointSpec"]["Ports"].elements.filter {
            $0["PublishMode"].text == "host" && $0["PublishedPort"].intValue > 0
        }
        .map { HostPort(port: Int($0["PublishedPort"].intValue), protocol: $0["Protocol"].text.uppercased()) }
    }
}

extension SwarmService {
    /// The service's name in the form `STACK/SERVICE`, or `default/SERVICE` for a service without a stack.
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
