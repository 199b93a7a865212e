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
                "a run will not compare pod start and connections from pods: the probe pod is refused: \(reason)",
                fix: "apply docs/rbac.yaml, and let your policies and quotas admit pods in the namespace evenkeel-probe"
            )
        case .noRightToCreateProbePod?:
            return Self.note(
                "you may not create the probe pod, with which a run compares pod start and connections from pods",
                fix: "nothing, if the user of the run has the rights of the present docs/rbac.yaml"
            )
        case .noRightToAskKubelet? where settings.policy.checkConnections:
            return Self.note(
                "you may not use pods/log and pods/portforward of the probe pod, with which a run compares kubectl logs and exec",
                fix: "nothing, if the user of the run has the rights of the present docs/rbac.yaml"
            )
        case .noRightToAskKubelet?, .noProbePod?, .noConnections?, nil: return nil
        }
    }

    /// Returns only the widest gap, because it includes the others.
    private func connectionFinding(on nodes: [Node]) -> Finding? {
        guard let playbook else { return nil }
        let steps = playbook.stages.flatMap(\.steps).filter { $0.location == .node }
        let addProbes: LocalizableMessage = "add `probes` to the settings, so that a run tests your services"
        if steps.isEmpty {
            return Self.note(
                "a run will not compare machines and connections: the playbook does not log in to the nodes",
                fix: addProbes
            )
        }
        if gap == .noConnections {
            return Self.note("a run will not compare connections on this kind of cluster", fix: addProbes)
        }
        if !settings.policy.checkConnections {
            return Self.note(
                "a run will not compare connections: policy.checkConnections is false",
                fix: "set it to true, unless your site forbids these tests"
            )
        }
        if gap == .noProbePod {
            return Self.note("a run will compare the connections of hosts, but not those of containers", fix: addProbes)
        }
        return rootFinding(for: steps, on: nodes)
    }

    /// Only root can enter the network of a pod, and read the connections in use.
    private func rootFinding(for steps: [PlaybookStep], on nodes: [Node]) -> Finding? {
        let isRoot = nodes.allSatisfy { settings.sshSettings(to: $0.name, labels: $0.labels).user == "root" }
        let usesSudo = settings.ssh.become == .sudo
        if isRoot || usesSudo && steps.contains(where: \.become) { return nil }
        let fix: LocalizableMessage =
            usesSudo ? "log in as root, or give a step `become: true`" : "log in as root, or set `ssh.become: sudo`"
        return Self.note("without root, a run will not compare connections from pods, or those in use", fix: fix)
    }

    private static func note(_ message: LocalizableMessage, fix: LocalizableMessage) -> Finding {
        Finding(rule: .notChecked, severity: .note, message: message, fix: fix)
    }
}
