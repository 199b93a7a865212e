package import ClusterModel
package import Config
package import Planning
import Support

extension Plan {
    /// Adds the work between the waves: run-once playbook steps, and the maintenance of machines that are no Nodes.
    ///
    /// - Throws: ``UserError`` if a step needs a control-plane node, and the cluster has none.
    package mutating func addTasks(of playbook: Playbook, in cluster: Cluster) throws {
        if waves.isEmpty, request.machines.isEmpty { return }
        // A reversible upgrade adds this work only in its final phase. A rollback could not undo `once` steps, or work
        // on machines outside the cluster.
        if let phase = request.trialPhase, phase.kind != .confirm { return }
        let controlPlane = cluster.controlPlane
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
        if let step = onceSteps(of: playbook).first(where: { $0.location == .node }), controlPlane.servers.isEmpty {
            throw UserError(
                "the step \u{201C}\(step.name)\u{201D} runs once on a control-plane node, and the cluster has none: "
                    + "give it `on: operator`"
            )
        }
    }

    /// The playbook's steps that run once in this plan.
    func onceSteps(of playbook: Playbook) -> [PlaybookStep] {
        playbook.onceSteps.map(\.step).filter { step in tasks.contains { $0.machine == nil && $0.name == step.name } }
    }
}
