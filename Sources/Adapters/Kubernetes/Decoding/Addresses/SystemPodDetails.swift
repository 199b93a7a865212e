import ClusterModel
import Support

/// What the environment, arguments and mounts of a DaemonSet pod or a system pod tell. Other pods are not read, for
/// speed.
struct SystemPodDetails: Sendable {
    /// The only API server that the pod is configured to use. Nil if it uses the Service `kubernetes`.
    private(set) var apiServerHost: String?
    /// The `hostPath` folder in which a DaemonSet pod keeps data. Nil for a node agent, which also reads the node's own
    /// folders.
    private(set) var dataFolder: String?

    /// A snapshot omits what the details are read from, and stores them under these keys.
    static let apiServerKey = "apiServerHost"
    static let dataFolderKey = "dataFolder"

    /// Nil for an ordinary pod, and if there is nothing to tell.
    ///
    /// - Parameter cursor: a cursor at the start of the pod's JSON.
    init?(_ pod: Pod, json cursor: JSONCursor) {
        let isSystemPod = pod.isDaemon || pod.isInHostNetwork || ControlPlane.isSystemNamespace(pod.id.namespace)
        guard isSystemPod, !pod.isMirror else { return nil }
        var (cursor, spec) = (cursor, SystemPodSpec())
        var stored: [String: String] = [:]
        tryOrLog {
            try cursor.object { cursor, key in
                switch key {
                case "spec": try spec.read(&cursor)
                case "apiServerHost", "dataFolder": stored[key.text] = try cursor.scalar()
                default: try cursor.skip()
                }
            }
        }
        apiServerHost = stored[Self.apiServerKey] ?? (spec.apiServerHosts.count == 1 ? spec.apiServerHosts.first : nil)
        dataFolder = stored[Self.dataFolderKey] ?? (pod.isDaemon ? spec.dataFolder : nil)
        if apiServerHost == nil, dataFolder == nil { return nil }
    }

    /// The members that a snapshot adds to the pod's JSON, each with a comma before it.
    var snapshotMembers: String {
        [(Self.apiServerKey, apiServerHost), (Self.dataFolderKey, dataFolder)].compactMap { key, value in
            value.map { ",\(quoted(key)):\(quoted($0))" }
        }.joined()
    }
}

private struct SystemPodSpec {
    private(set) var apiServerHosts: Set<String> = []
    private var hostPaths: [(volume: String, path: String)] = []
    private var writtenVolumes: Set<String> = []

    /// The variables and flags that name an API server, whatever its port is.
    private static let apiServerSettings: Set<Substring> = [
        "KUBERNETES_SERVICE_HOST", "KUBERNETES_MASTER", "--master", "--apiserver", "--apiserver-host", "--api-server",
        "--k8s-api-server", "--kube-api-url",
    ]
    private static let apiServerPorts: Set<Int> = [6443, 16443]

    /// Data is usually kept below these folders.
    private static let dataRoots = [
        "/data", "/mnt", "/srv", "/storage", "/export", "/disk", "/var/lib/", "/var/local/",
    ]
    /// A pod that mounts one of these folders is a node agent, such as a log collector or a CSI plugin.
    private static let nodeFolders: Set<Substring> = ["log", "logs", "proc", "kubelet", "containerd", "docker", "cni"]

    var dataFolder: String? {
        let folders = hostPaths.map { $0.path.split(separator: "/") }
        if folders.contains(where: { $0.isEmpty || !Self.nodeFolders.isDisjoint(with: $0) }) { return nil }
        return hostPaths.first { volume, path in
            let parts = path.split(separator: "/")
            return writtenVolumes.contains(volume) && Self.dataRoots.contains { path.hasPrefix($0) }
                && !parts.contains { $0.hasPrefix("cache") || $0.hasSuffix("cache") }
        }?.path
    }

    mutating func read(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "containers": try cursor.array { try readContainer(&$0) }
            case "volumes": try cursor.array { try readVolume(&$0) }
            default: try cursor.skip()
            }
        }
    }

    private mutating func readContainer(_ cursor: inout JSONCursor) throws {
        try cursor.object { cursor, key in
            switch key {
            case "env":
                for fields in try cursor.list({ try $0.map() }) {
                    note(fields["value", default: ""][...], of: fields["name", default: ""][...])
                }
            case "command", "args":
                let words = try cursor.strings().flatMap { $0.split(separator: "=", maxSplits: 1) }
                for (name, value) in zip(words, words.dropFirst()) { note(value, of: name) }
            case "volumeMounts":
                for fields in try cursor.list({ try $0.map() }) where fields["readOnly"] != "true" {
                    writtenVolumes.insert(fields["name", default: ""])
                }
            default: try cursor.skip()
            }
        }
    }

    private mutating func note(_ value: Substring, of name: Substring) {
        // A list gives the pod other servers to try.
        for part in value.split(whereSeparator: { $0 == "," || $0 == " " }) {
            guard let address = NetworkAddress(part), !address.isLoopback,
                Self.apiServerSettings.contains(name) || address.port.map(Self.apiServerPorts.contains) == true
            else { continue }
            apiServerHosts.insert(address.host)
        }
    }

    private mutating func readVolume(_ cursor: inout JSONCursor) throws {
        var (name, path): (String, String?) = ("", nil)
        try cursor.object { cursor, key in
            switch key {
            case "name": name = try cursor.text()
            case "hostPath": path = try cursor.map()["path"]
            default: try cursor.skip()
            }
        }
        if let path { hostPaths.append((name, path)) }
    }
}
