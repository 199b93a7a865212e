package import ClusterModel
package import Config
package import PlanModel
import Support

extension Plan {
    /// Adds the work between the waves: etcd snapshots, run-once playbook steps, and the maintenance of machines that
    /// have no Node object.
    ///
    /// - Throws: ``UserError`` if a step needs a control-plane node, and the cluster has none.
    package mutating func addTasks(of playbook: Playbook, in cluster: Cluster) throws {
        if waves.isEmpty, request.machines.isEmpty { return }
        // A reversible upgrade adds the playbook's work only in its final phase. A rollback could not undo `once`
        // steps, or work on machines outside the cluster.
        let isFinal = request.trialPhase.map { $0.kind == .confirm } ?? true
        let controlPlane = cluster.controlPlane
        let needsSnapshots = EtcdSnapshot.isNeeded(with: playbook, inputs: self.playbook?.inputs ?? [:])
        let hops: [Version?] = versions.isEmpty ? [nil] : versions
        let lastOfControlPlane = waves.last { $0.nodes.contains(where: controlPlane.contains) }?.version
        let startVersion = cluster.nodes.filter(request.includes).compactMap(\.kubeletVersion).min()
        for (index, version) in hops.enumerated() {
            let fromVersion = index == 0 ? startVersion : hops[index - 1]
            func onceTasks(at point: RolloutMilestone, isDefaultHop: Bool) -> [BetweenWavesTask] {
                playbook.onceSteps.filter { $0.point == point && $0.minors?.contains(version) ?? isDefaultHop }.map {
                    BetweenWavesTask(name: $0.step.name, point: point, version: version, fromVersion: fromVersion)
                }
            }
            if needsSnapshots, upgradesControlPlane(of: cluster, to: version) {
                tasks.append(
                    BetweenWavesTask(
                        name: EtcdSnapshot.taskName,
                        point: .beforeFirstNode,
                        version: version,
                        fromVersion: fromVersion
                    )
                )
            }
            guard isFinal else { continue }
            let isLast = index == hops.count - 1
            tasks += onceTasks(at: .beforeFirstNode, isDefaultHop: index == 0)
            tasks += request.machines.map {
                BetweenWavesTask(
                    name: $0.name,
                    point: .beforeFirstNode,
                    version: version,
                    fromVersion: fromVersion,
                    machine: $0
                )
            }
            tasks += onceTasks(at: .afterControlPlane, isDefaultHop: lastOfControlPlane.map { $0 == version } ?? isLast)
            tasks += onceTasks(at: .afterLastNode, isDefaultHop: isLast)
        }
        if tasks.isEmpty { return }
        controlPlaneNodes = Set(nodes.filter(controlPlane.contains))
        if hasEtcdSnapshot, controlPlane.servers.isEmpty {
            throw UserError(
                """
                cannot take an etcd snapshot, because the cluster has no control-plane node; \
                \(EtcdSnapshot.adviceToDecline)
                """
            )
        }
        if let step = onceSteps(of: playbook).first(where: { $0.location == .node }), controlPlane.servers.isEmpty {
            throw UserError(
                "run-once step \u{201C}\(step.name)\u{201D} needs a control-plane node, but the cluster has none: set "
                    + "`on: operator` for this step"
            )
        }
    }

    package var hasEtcdSnapshot: Bool { tasks.contains { $0.name == EtcdSnapshot.taskName } }

    /// Refuses a plan that would upgrade the control plane without an etcd snapshot.
    package func requireEtcdSnapshot(with work: PlaybookWithInputs, in cluster: Cluster) throws {
        guard !hasEtcdSnapshot, upgradesControlPlane(of: cluster, to: nil),
            EtcdSnapshot.isNeeded(with: work.playbook, inputs: work.inputs)
        else { return }
        throw UserError(
            "the plan upgrades the control plane without taking an etcd snapshot. Create a new plan that includes "
                + "one, or back up etcd yourself and pass --input \(EtcdSnapshot.inputName)=none"
        )
    }

    /// A rollback does not count, because it must not depend on a healthy etcd.
    ///
    /// - Parameter version: one version of the upgrade. Nil for any.
    private func upgradesControlPlane(of cluster: Cluster, to version: Version?) -> Bool {
        guard request.installedVersion != nil, request.trialPhase?.kind != .back else { return false }
        let controlPlane = cluster.controlPlane
        return !request.machines.isEmpty
            || waves.contains {
                (version == nil || $0.version == version) && $0.nodes.contains(where: controlPlane.contains)
            }
    }

    /// The steps that run once in this plan.
    func onceSteps(of playbook: Playbook) -> [PlaybookStep] {
        (playbook.onceSteps.map(\.step) + [EtcdSnapshot.step]).filter { step in
            tasks.contains { $0.machine == nil && $0.name == step.name }
        }
    }
}
