/// One instance of a service, from `GET /tasks`.
struct SwarmTask: Hashable, Sendable {
    var json: JSONValue

    /// The states, in the order in which a task passes through them.
    enum State: String, CaseIterable, Comparable {
        case new, pending, assigned, accepted, preparing, ready, starting, running
        case complete, shutdown, failed, rejected, remove, orphaned

        private static let order = Dictionary(uniqueKeysWithValues: zip(allCases, 0...))

        static func < (left: State, right: State) -> Bool { order[left, default: 0] < order[right, default: 0] }
    }

    var id: String { json["ID"].text }
    var service: String { json["ServiceID"].text }
    /// The number of the replica that this task runs. Zero for a task of a global service.
    var slot: Int64 { json["Slot"].intValue }
    /// The ID of the task's host. Nil until the task is scheduled, although a global service's task has a `NodeID`
    /// earlier.
    var node: String? { json["NodeID"].text.isEmpty || state <= .pending ? nil : json["NodeID"].text }
    /// The task's state. With a health check, `running` means that the check has passed.
    var state: State { State(rawValue: json["Status"]["State"].text) ?? .new }
    var desiredState: State { State(rawValue: json["DesiredState"].text) ?? .running }
    /// The reason why the task is pending or has failed.
    var errorMessage: String { json["Status"]["Err"].text }

    /// True if the task's container is running or might still start.
    var isLive: Bool { state <= .running }
    /// True if Swarm wants the task to stop. The desired state `complete` does not count, because a job's task has it
    /// from the start.
    var isStopping: Bool { desiredState > .complete }
    /// Empty until the task has a container.
    var containerID: String { json["Status"]["ContainerStatus"]["ContainerID"].text }
}
