/// How the tasks of a service leave a host.
enum TaskMoveStrategy: String, CaseIterable, Hashable, Sendable {
    /// The new task runs, and is healthy, before the old one is told to stop.
    case startFirst = "start-first"
    /// The old one stops first, as two of them must not write to the same data.
    case stopFirst = "stop-first"
    /// It stops with its host and comes back with it, as its data lies there.
    case stay

    /// A label on the service, by which people say how.
    static let label = "evenkeel.move"

    init(of service: SwarmService) {
        if service.mode == .job {
            self = .stay
        } else if let chosen = service.labels[Self.label].flatMap(TaskMoveStrategy.init(rawValue:)) {
            self = chosen
        } else {
            let mounts = service.mounts
            self =
                mounts.contains(where: \.isLocalData)
                ? .stay : mounts.contains(where: \.isShared) ? .stopFirst : .startFirst
        }
    }
}

/// What a task mounts.
struct SwarmMount: Hashable, Sendable {
    var json: JSONValue

    var source: String { json["Source"].text }
    private var type: String { json["Type"].text }
    private var isWritable: Bool { !json["ReadOnly"].isTrue }

    /// A named volume of the host's own: on another host, a new and empty one has its name.
    var isLocalData: Bool { type == "volume" && isWritable && !source.isEmpty && !isRemote }

    /// Its data ends with the task.
    var isScratch: Bool { type == "volume" && source.isEmpty }

    /// A folder of the host's own, or one that other hosts reach: only its people know.
    var isBindMount: Bool { type == "bind" && isShared }

    /// On another host a task may begin without what lies there.
    var mayLeaveDataBehind: Bool { isLocalData || isBindMount }

    /// Something outside the task that others may write to, too.
    var isShared: Bool {
        switch type {
        case "volume": isWritable && isRemote
        case "cluster": isWritable
        case "bind": isWritable && !Self.systemFolders.contains { source == $0 || source.hasPrefix("\($0)/") }
        default: false
        }
    }

    /// The plugin that a volume needs; nil where the engine itself will do.
    var driver: String? {
        let name = json["VolumeOptions"]["DriverConfig"]["Name"].text
        return type == "volume" && !["", "local"].contains(name) ? name : nil
    }

    /// A driver of its own, or `local` with a file system that lies elsewhere.
    private var isRemote: Bool {
        let driver = json["VolumeOptions"]["DriverConfig"]
        if !["", "local"].contains(driver["Name"].text) { return true }
        let fileSystem = driver["Options"]["type"].text
        return !["", "none", "bind", "tmpfs", "ext4", "xfs", "btrfs"].contains(fileSystem)
    }

    /// Sockets and settings of the host, such as `/var/run/docker.sock`, are there on each.
    private static let systemFolders = ["/var/run", "/run", "/proc", "/sys", "/dev", "/etc", "/lib/modules"]
}

extension SwarmService {
    var mounts: [SwarmMount] { template["ContainerSpec"]["Mounts"].elements.map { SwarmMount(json: $0) } }
}
