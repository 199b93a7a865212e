package import ClusterModel
package import PlanModel

/// A reason why a node cannot keep its pods during its steps.
package struct InPlaceObstacle: Hashable, Sendable {
    /// `library/in-place-checks.sh` prints the raw values. The order is that of their weight.
    package enum Kind: String, Sendable, CaseIterable {
        // Before the steps
        case reboot, dependency, process, runtime, pod, mount
        // What the steps have done on a drained node
        case boot, restart, routes, firewall, connection
        case unknown
    }

    private let kind: Kind
    /// A unit, a pod or a process; or the text of a reason.
    private let name: String
    private let path: String

    package init(_ kind: Kind, _ name: String = "", path: String = "") {
        (self.kind, self.name, self.path) = (kind, name, path)
    }

    /// Returns the weightiest obstacle in the output of a script. A script that has not looked is one too.
    package static func weightiest(in output: String) -> InPlaceObstacle? {
        let lines = output.split(whereSeparator: \.isNewline)
        let all = lines.compactMap { line -> InPlaceObstacle? in
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
            guard fields.count == 4, fields[0] == "evenkeel-obstacle" else { return nil }
            return InPlaceObstacle(Kind(rawValue: fields[1]) ?? .unknown, fields[2], path: fields[3])
        }
        return Kind.allCases.flatMap { kind in all.filter { $0.kind == kind } }.first
            ?? (lines.contains("evenkeel-inspected")
                ? nil : InPlaceObstacle(.unknown, "the check needs systemd, which this machine lacks"))
    }

    /// Only a reboot replaces the code of what can neither leave the node nor restart. The reason names a pod's workload,
    /// so that it is the same on all nodes.
    package func choice(for node: String, in cluster: WatchedClusterCache) -> PlannedMethods.Choice {
        let pod = kind == .pod ? cluster.pods(on: node).first { "\($0.id)" == name } : nil
        let reboots = pod?.isEvictable == false || [.reboot, .dependency, .process].contains(kind)
        return .init(
            reboots ? .drainAndReboot : .drain,
            because: pod?.workload.map {
                "this node needs a drain, because a pod of \($0) uses \(file), which the update changes"
            } ?? text
        )
    }

    private var file: String { String(path.split(separator: "/").last ?? "") }

    package var text: LocalizableMessage {
        let user = name.replacing(/\.service$/, with: "")
        return switch kind {
        case .reboot: "a reboot is required, because \(name)"
        case .dependency, .process, .runtime: "\(user) uses \(file)"
        case .pod: "pod \(name) uses \(file), which the update changes"
        case .mount: "updating without a drain would change \(path), which a running pod mounts"
        case .boot: "the playbook rebooted the node"
        case .restart: "the playbook restarted \(user)"
        case .routes: "the playbook changed network routes"
        case .firewall: "the playbook changed firewall rules"
        case .connection: "Evenkeel's test pod lost its network connection while the playbook was running"
        case .unknown: "Evenkeel could not check whether running pods would survive an in-place update (\(name))"
        }
    }
}
