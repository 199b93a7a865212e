/// A host of the swarm, from `GET /nodes`.
struct SwarmNode: Hashable, Sendable {
    var json: JSONValue

    enum Availability: String {
        case active
        /// The host gets no new tasks, and keeps its current ones.
        case pause
        /// The host gets no new tasks, and all its tasks stop at once.
        case drain
    }

    var id: String { json["ID"].text }
    var version: Int64 { json["Version"]["Index"].intValue }
    var hostName: String { json["Description"]["Hostname"].text }
    var createdAt: String { json["CreatedAt"].text }
    var labels: [String: String] { json["Spec"]["Labels"].labels }
    var availability: Availability { Availability(rawValue: json["Spec"]["Availability"].text) ?? .active }
    var isManager: Bool { json["Spec"]["Role"].text == "manager" }
    var isLeader: Bool { json["ManagerStatus"]["Leader"].isTrue }
    var engineVersion: String { json["Description"]["Engine"]["EngineVersion"].text }

    /// True if the host is ready. A manager must also be reachable for the other managers.
    var isReady: Bool {
        json["Status"]["State"].text == "ready"
            && (!isManager || json["ManagerStatus"]["Reachability"].text == "reachable")
    }

    /// True if the managers get no heartbeat from the host, and have rescheduled its tasks.
    var isDown: Bool { json["Status"]["State"].text == "down" }

    /// The host's address. Falls back to the manager address, because a leader might report 0.0.0.0.
    var address: String? {
        let manager = json["ManagerStatus"]["Addr"].text
        let host = manager.lastIndex(of: ":").map { String(manager[..<$0]) } ?? ""
        return [json["Status"]["Addr"].text, host].first { !$0.isEmpty && $0 != "0.0.0.0" }
    }
}

extension SwarmNode {
    /// The label that names the run which has cordoned the host.
    static let ownerLabel = "evenkeel.cordoned-by"
    /// This label holds a time. No task is moved to the host before that time. After maintenance, the overlay network
    /// needs a while to discover the host again.
    static let opensAtLabel = "evenkeel.opens-at"
    /// The label of a dead manager that is demoted before its replacement is promoted. It lets a resumed run finish.
    static let wasManagerLabel = "evenkeel.was-manager"

    /// True if the host's replacement has to become a manager.
    var passesOnManagerRole: Bool { isManager || labels[Self.wasManagerLabel] != nil }

    /// True if the maintenance is over, and the host will soon accept tasks again.
    var isAboutToReopen: Bool { availability != .active && labels[Self.opensAtLabel] != nil }
    /// True shortly after the host became active again. The overlay network might not know the host yet. So running
    /// Swarm tasks must not move there yet, but pending tasks may start there.
    var isJustReopened: Bool { availability == .active && labels[Self.opensAtLabel] != nil }
}

/// Maps host IDs to unique names. Normally the name is the host name.
///
/// Several hosts can have the same host name, for example after a host has rejoined the swarm. The newest host then
/// keeps the name, and the others get part of their ID as a suffix.
struct SwarmNodeNameLookup: Sendable {
    private var names: [String: String] = [:]
    private var ids: [String: String] = [:]

    init(_ nodes: [SwarmNode]) {
        for node in nodes.sorted(by: { $0.createdAt > $1.createdAt }) {
            let plain = node.hostName.isEmpty ? node.id : node.hostName
            let name = ids[plain] == nil ? plain : "\(plain).\(node.id.prefix(8))"
            names[node.id] = name
            ids[name] = node.id
        }
    }

    func name(of id: String) -> String? { names[id] }
    func id(of name: String) -> String? { ids[name] }
}
