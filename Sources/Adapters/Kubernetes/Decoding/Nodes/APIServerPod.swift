import ClusterModel
import Foundation

/// The version of one API server, read from its pod spec. The endpoint `/version` is not enough: a cluster can have
/// several API servers, and only one of them answers.
struct APIServerPod: Hashable, Sendable {
    /// The version in the image tag. Nil if the tag is not a version.
    private var release: Version?
    /// The value of `--emulated-version`.
    private var emulatedVersionFlag: Version?
    /// The external etcd hosts in `--etcd-servers`. Loopback addresses are omitted.
    private(set) var etcdHosts: Set<String> = []

    /// Parses the version and the flags of an API server from its pod. Nil if the pod is not an API server of this
    /// cluster.
    init?(_ pod: Pod, json cursor: JSONCursor) {
        guard pod.node != nil, pod.components?.contains(.apiServer) == true else { return nil }
        let containers = ContainerImageAndCommand.all(ofPodAt: cursor)
        guard let server = containers.first(where: \.servesAPI) ?? containers.first else { return }
        release = server.version
        emulatedVersionFlag = Self.parseEmulatedVersion(in: server.commandLine)
        etcdHosts = Set(Self.etcdHosts(in: server.commandLine))
    }

    /// Returns the etcd hosts from an argument such as `--etcd-servers=https://10.0.0.7:2379,https://[fd00::7]:2379`.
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

    /// Parses `--emulated-version=1.35`, `--emulated-version=kube=1.35`, and the form with the value as a separate
    /// argument.
    private static func parseEmulatedVersion(in arguments: [String]) -> Version? {
        let parts = arguments.flatMap { $0.split(separator: "=") }
        guard let index = parts.lastIndex(of: "--emulated-version") else { return nil }
        return parts[(index + 1)...].prefix(2).first { $0 != "kube" }.flatMap { Version($0) }
    }

    /// The older version that the server emulates, if any.
    ///
    /// - Parameter reportedVersion: from `/version`. Used if the image tag is not a version.
    func emulatedVersion(_ reportedVersion: Version?) -> Version? {
        guard let emulatedVersionFlag, let release = release ?? reportedVersion,
            release.hasLaterMinor(than: emulatedVersionFlag)
        else { return nil }
        return emulatedVersionFlag
    }

    /// The emulated version if there is one, and otherwise the version in the image tag.
    func effectiveVersion(_ reportedVersion: Version?) -> Version? { emulatedVersion(reportedVersion) ?? release }
}
