/// One instance of a service, as `GET /tasks` tells it.
struct SwarmTask: Hashable, Sendable {
    var json: JSONValue

    /// In the order in which a task passes through them.
    enum State: String, CaseIterable, Comparable {
        case new, pending, assigned, accepted, preparing, ready, starting, running
        case complete, shutdown, failed, rejected, remove, orphaned

        private static let order = Dictionary(uniqueKeysWithValues: zip(allCases, 0...))

        static func < (left: State, right: State) -> Bool { order[left, default: 0] < order[right, default: 0] }
    }

    var id: String { json["ID"].text }
    var service: String { json["ServiceID"].text }
    /// Zero for a task of a global service.
    var slot: Int64 { json["Slot"].intValue }
    /// Nil while it has no place. A task that runs on each host names its own before it may start there.
    var node: String? { json["NodeID"].text.isEmpty || state <= .pending ? nil : json["NodeID"].text }
    /// With a health check, `running` means that it has passed.
    var state: State { State(rawValue: json["Status"]["State"].text) ?? .new }
    var desiredState: State { State(rawValue: json["DesiredState"].text) ?? .running }
    /// Why it waits, or has failed.
    var errorMessage: String { json["Status"]["Err"].text }

    /// Its container runs, or may still come to run.
    var isLive: Bool { state <= .running }
    /// It was told to stop, and counts as `running` until it has. A job's task is wanted as `complete` from its start on.
    var isStopping: Bool { desiredState > .complete }
    /// Empty until it has one.
    var container: String { json["Status"]["ContainerStatus"]["ContainerID"].text }
}
