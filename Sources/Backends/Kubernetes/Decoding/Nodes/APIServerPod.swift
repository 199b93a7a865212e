import ClusterModel
import Foundation

/// What the pod of an API server says of its version. `/version` is the answer of one server, and tells nothing of the others.
struct APIServerPod: Hashable, Sendable {
    /// By the tag of its image; nil where that is no version.
    private var release: Version?
    /// By its flag `--emulated-version`.
    private var emulatedVersionFlag: Version?
    /// The machines that keep the cluster's state, by its flag `--etcd-servers`; empty where they are its own.
    private(set) var etcdHosts: Set<String> = []

    /// - Returns: nil where the pod is no API server of the cluster.
    init?(_ pod: Pod, json cursor: JSONCursor) {
        guard pod.node != nil, pod.components?.contains(.apiServer) == true else { return nil }
        let containers = ContainerCommand.all(ofPodAt: cursor)
        guard let server = containers.first(where: \.servesAPI) ?? containers.first else { return }
        release = server.version
        emulatedVersionFlag = Self.parseEmulatedVersion(in: server.commandLine)
        etcdHosts = Set(Self.etcdHosts(in: server.commandLine))
    }

    /// Reads `--etcd-servers=https://10.0.0.7:2379,https://[fd00::7]:2379`.
    static func etcdHosts(in arguments: [String]) -> [String] {
        guard let flag = arguments.first(where: { $0.hasPrefix(etcdServersFlag) }) else { return [] }
        let hosts = flag.split(separator: "=", maxSplits: 1).last?.split(separator: ",").compactMap { address in
            URLComponents(string: String(address))?.host?.trimmingCharacters(in: ["[", "]"])
        }
        return (hosts ?? []).filter { $0 != "localhost" && $0 != "::1" && !$0.hasPrefix("127.") }
    }

    static func etcdServersFlag(naming hosts: [String]) -> String {
        etcdServersFlag + hosts.map { "https://\($0.contains(":") ? "[\($0)]" : $0):2379" }.joined(separator: ",")
    }

    private static let etcdServersFlag = "--etcd-servers="

    /// Reads `--emulated-version=1.35`, `--emulated-version=kube=1.35`, and the value as a word of its own.
    private static func parseEmulatedVersion(in arguments: [String]) -> Version? {
        let parts = arguments.flatMap { $0.split(separator: "=") }
        guard let index = parts.lastIndex(of: "--emulated-version") else { return nil }
        return parts[(index + 1)...].prefix(2).first { $0 != "kube" }.flatMap { Version($0) }
    }

    /// The older version that it behaves as; nil where it behaves as its own.
    ///
    /// - Parameter stated: what some API server says of its release, for an image that does not.
    func emulated(_ stated: Version?) -> Version? {
        guard let emulatedVersionFlag, let release = release ?? stated, release.hasLaterMinor(than: emulatedVersionFlag)
        else { return nil }
        return emulatedVersionFlag
    }

    /// What it behaves as.
    func effectiveVersion(_ stated: Version?) -> Version? { emulated(stated) ?? release }
}
