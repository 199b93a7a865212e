import BackendAPI
import ClusterModel
import Config
import PlanModel

/// Tells in a plan what its run will not compare with the state before the maintenance, and why.
///
/// The findings are notes, because they say nothing about whether the waves are safe.
struct ComparisonCoverage {
    let settings: Settings
    let playbook: Playbook?
    /// Nil if the cluster allows every comparison, or was not asked.
    let gap: ComparisonGap?

    /// - Parameter nodes: the nodes that return to service after their maintenance.
    func findings(on nodes: [Node]) -> [Finding] {
        if nodes.isEmpty { return [] }
        return [probePodFinding, connectionFinding(on: nodes)].compactMap(\.self)
    }

    private var probePodFinding: Finding? {
        switch gap {
        case .probePodRefused(let reason)?:
            return Self.note(
                "pod startup and pod connectivity checks will be skipped, because the probe pod was rejected: \(reason)",
                fix:
                    "apply docs/rbac.yaml, and make sure policies and quotas admit pods in the evenkeel-probe namespace"
            )
        case .noRightToCreateProbePod?:
            return Self.note(
                """
                you do not have permission to create the probe pod, which is needed to check pod startup and pod \
                connectivity
                """,
                fix:
                    "make sure that the credentials used for `evenkeel run` have the permissions in the current docs/rbac.yaml"
            )
        case .noRightToAskKubelet? where settings.policy.checkConnections:
            return Self.note(
                "you do not have permission for pods/log and pods/portforward on the probe pod; a run needs both to check that kubectl logs and exec work",
                fix:
                    "make sure that the credentials used for `evenkeel run` have the permissions in the current docs/rbac.yaml"
            )
        case .noRightToAskKubelet?, .noProbePod?, .noConnections?, nil: return nil
        }
    }

    /// Returns only the widest gap, because it includes the others.
    private func connectionFinding(on nodes: [Node]) -> Finding? {
        guard let playbook else { return nil }
        let steps = playbook.stages.flatMap(\.steps).filter { $0.location == .node }
        let addProbes: LocalizableMessage = "add `probes` to the config to test your services during each run"
        if steps.isEmpty {
            return Self.note(
                "machine and connectivity checks will be skipped, because the playbook does not log in to the nodes",
                fix: addProbes
            )
        }
        if gap == .noConnections {
            return Self.note("connectivity checks are not supported on this kind of cluster", fix: addProbes)
        }
        if !settings.policy.checkConnections {
            return Self.note(
                "connectivity checks are disabled, because policy.checkConnections is false",
                fix: "set policy.checkConnections to true, unless your site forbids these checks"
            )
        }
        if gap == .noProbePod {
            return Self.note("connectivity checks will cover hosts, but not containers", fix: addProbes)
        }
        return rootFinding(for: steps, on: nodes)
    }

    /// Only root can enter the network of a pod, and read the connections in use.
    private func rootFinding(for steps: [PlaybookStep], on nodes: [Node]) -> Finding? {
        let isRoot = nodes.allSatisfy { settings.sshSettings(to: $0.name, labels: $0.labels).user == "root" }
        let usesSudo = settings.ssh.become == .sudo
        if isRoot || usesSudo && steps.contains(where: \.become) { return nil }
        let fix: LocalizableMessage =
            usesSudo ? "log in as root, or set `become: true` on a step" : "log in as root, or set `ssh.become: sudo`"
        return Self.note(
            "checks of pod connectivity and active connections will be skipped, because they require root",
            fix: fix
        )
    }

    private static func note(_ message: LocalizableMessage, fix: LocalizableMessage) -> Finding {
        Finding(rule: .notChecked, severity: .note, message: message, fix: fix)
    }
}
