import ClusterModel

/// How the tasks of a service are moved off a host.
enum TaskMoveStrategy: String, CaseIterable, Hashable, Sendable {
    /// The new task is running and healthy before the old task is stopped.
    case startFirst = "start-first"
    /// The old task stops first, because two tasks must not write to the same data.
    case stopFirst = "stop-first"
    /// The task stops with its host and restarts there, because its data is on that host.
    case stay

    /// The service label with which users choose the strategy.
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

/// A mount of a service's tasks.
struct SwarmMount: Hashable, Sendable {
    var json: JSONValue

    var source: String { json["Source"].text }
    private var type: String { json["Type"].text }
    private var isWritable: Bool { !json["ReadOnly"].isTrue }

    /// True for a writable named local volume. On another host, the task would get a new, empty volume of that name.
    var isLocalData: Bool { type == "volume" && isWritable && !source.isEmpty && !isRemote }

    var targetParts: [Substring] { json["Target"].text.split(separator: "/") }

    /// Set for an anonymous volume that is no scratch directory. Its data is lost with the task.
    var anonymousFolder: EmptyDirFolder? {
        guard type == "volume", source.isEmpty, isWritable else { return nil }
        let (target, parts) = (json["Target"].text, targetParts)
        if EmptyDirNames.isDatabaseFolder(parts) { return EmptyDirFolder(path: target, content: .data) }
        return EmptyDirNames.isScratch(parts, volume: "") ? nil : EmptyDirFolder(path: target, content: .probablyData)
    }

    /// True for a writable bind mount. Evenkeel cannot tell whether its folder is local or on a shared file system.
    var isWritableBindMount: Bool { type == "bind" && isShared }

    /// True if the mount's data might exist only on this host, so that a task on another host would start without the
    /// data.
    var mayLeaveDataBehind: Bool { isLocalData || isWritableBindMount }

    /// True for writable storage that other tasks might also write to.
    var isShared: Bool {
        switch type {
        case "volume": isWritable && isRemote
        case "cluster": isWritable
        case "bind": isWritable && !Self.systemFolders.contains { source == $0 || source.hasPrefix("\($0)/") }
        default: false
        }
    }

    /// The volume plugin that the mount needs. Nil for the built-in `local` driver.
    var driver: String? {
        let name = json["VolumeOptions"]["DriverConfig"]["Name"].text
        return type == "volume" && !["", "local"].contains(name) ? name : nil
    }

    /// True for a volume plugin, or for the `local` driver with a network file system.
    private var isRemote: Bool {
        let driver = json["VolumeOptions"]["DriverConfig"]
        if !["", "local"].contains(driver["Name"].text) { return true }
        let fileSystem = driver["Options"]["type"].text
        return !["", "none", "bind", "tmpfs", "ext4", "xfs", "btrfs"].contains(fileSystem)
    }

    /// Folders with sockets and settings, such as `/var/run/docker.sock`, that every host has.
    private static let systemFolders = ["/var/run", "/run", "/proc", "/sys", "/dev", "/etc", "/lib/modules"]
}

extension SwarmService {
    var mounts: [SwarmMount] { template["ContainerSpec"]["Mounts"].elements.map { SwarmMount(json: $0) } }
}
