/// A host of the swarm, as `GET /nodes` tells it.
struct SwarmNode: Hashable, Sendable {
    var json: JSONValue

    enum Availability: String {
        case active
        /// Takes no new tasks, and keeps those it has.
        case pause
        /// Takes none, and stops all it has in the same moment.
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

    /// A manager that is back has to be reachable for the others, too.
    var isReady: Bool {
        json["Status"]["State"].text == "ready"
            && (!isManager || json["ManagerStatus"]["Reachability"].text == "reachable")
    }

    /// The managers hear nothing of it, and have started its tasks elsewhere.
    var isDown: Bool { json["Status"]["State"].text == "down" }

    /// A leader may call its own address 0.0.0.0.
    var address: String? {
        let manager = json["ManagerStatus"]["Addr"].text
        let host = manager.lastIndex(of: ":").map { String(manager[..<$0]) } ?? ""
        return [json["Status"]["Addr"].text, host].first { !$0.isEmpty && $0 != "0.0.0.0" }
    }
}

extension SwarmNode {
    /// The run that keeps the host from service.
    static let ownerLabel = "evenkeel.cordoned-by"
    /// From when on tasks may move to a host that has been serviced.
    static let opensAtLabel = "evenkeel.opens-at"

    /// Its service is over, and it takes tasks again in a moment.
    var isAboutToReopen: Bool { availability != .active && labels[Self.opensAtLabel] != nil }
    /// It takes the tasks that have waited for it, and those that move come a moment later.
    var isJustReopened: Bool { availability == .active && labels[Self.opensAtLabel] != nil }
}

/// What hosts are called: by their host names. Where several have the same, as one that has joined anew, the newest has it,
/// and the others have a part of their id behind it.
struct SwarmHostNames: Sendable {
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
