package import ClusterModel
import Config
import KubernetesReleases
package import PlanModel

/// The waves of a plan and the work between them, in the order of the run.
package struct PlanExecutionOutline {
    /// Work between two waves: a one-time playbook step, a machine without a Node object, or a manual add-on upgrade.
    package struct StepBetweenWaves {
        package var version: Version?
        package var text: LocalizableMessage
        /// Nil for an add-on.
        package var task: BetweenWavesTask?

        package var textWithVersion: LocalizableMessage { version.map { "\(text), for \($0)" } ?? text }
    }

    /// One part of the plan: first some other work, then waves with nothing between them.
    package struct ConsecutiveWaves {
        package var work: [StepBetweenWaves]
        package var waves: [Wave] = []
    }

    package private(set) var sections: [ConsecutiveWaves] = []

    package init(_ plan: Plan) {
        var addOns = Self.addOnUpgrades(in: plan)
        var tasks = plan.tasks[...]
        let playbook = plan.tasks.isEmpty ? nil : plan.playbook?.parsed
        for index in 0...plan.waves.count {
            let remaining = plan.waves[index...]
            let isDue = { (task: BetweenWavesTask) in
                task.isDue(before: remaining, controlPlane: plan.controlPlaneNodes)
            }
            var work: [StepBetweenWaves] = []
            func addAddOns(where isNext: (BetweenWavesTask) -> Bool) {
                work += addOns.filter { isNext($0.place) }.map {
                    StepBetweenWaves(version: $0.place.version, text: $0.text)
                }
                addOns.removeAll { isNext($0.place) }
            }
            while let task = tasks.first, isDue(task) {
                addAddOns { isDue($0) && Self.isListed($0, before: task) }
                work.append(
                    StepBetweenWaves(version: task.version, text: Self.text(of: task, in: playbook), task: task)
                )
                tasks.removeFirst()
            }
            addAddOns(where: isDue)
            if !work.isEmpty || sections.isEmpty { sections.append(ConsecutiveWaves(work: work)) }
            if let wave = remaining.first { sections[sections.count - 1].waves.append(wave) }
        }
    }

    /// True if the plan goes through several versions.
    package var hasSeveralVersions: Bool {
        Set(sections.flatMap { $0.waves.map(\.version) + $0.work.map(\.version) }).count > 1
    }

    /// True if the add-on is listed before `task`. If both are due at the same point, the add-on comes first: `task`
    /// might upgrade it.
    private static func isListed(_ addOn: BetweenWavesTask, before task: BetweenWavesTask) -> Bool {
        if let own = addOn.version, let other = task.version, own != other { return own < other }
        return addOn.point == .beforeFirstNode || task.point != .beforeFirstNode
    }

    private static func text(of task: BetweenWavesTask, in playbook: Playbook?) -> LocalizableMessage {
        if let machine = task.machine { return "machine \(machine.name) (\(machine.role.rawValue))" }
        return playbook?.onceSteps.first { $0.step.name == task.name }?.step.location == .operator
            ? "run-once step: \(task.name) (on the operator's host)"
            : "run-once step: \(task.name) (on the first control-plane node)"
    }

    /// Returns the add-on upgrades that the plan needs. `place` is the position in the outline, for example after the
    /// control plane.
    private static func addOnUpgrades(in plan: Plan) -> [(place: BetweenWavesTask, text: LocalizableMessage)] {
        var seen: Set<AddOnUpgrade> = []
        return plan.findings.flatMap(\.addOnUpgrades).filter { seen.insert($0).inserted }.compactMap { upgrade in
            let minor = upgrade.version?.minor
            guard let version = plan.waves.lazy.compactMap(\.version).first(where: { $0.minor == minor }) else {
                return nil
            }
            let point: RolloutMilestone = upgrade.isAfterControlPlane ? .afterControlPlane : .beforeFirstNode
            let releases = upgrade.releases.map { "\($0)" as LocalizableMessage }
            let choice: LocalizableMessage =
                releases.isEmpty
                ? "(no known compatible release)" : releases.dropFirst().reduce(releases[0]) { "\($0) or \($1)" }
            return (
                BetweenWavesTask(name: upgrade.addOn, point: point, version: version),
                "add-on due: \(upgrade.addOn) \(choice)"
            )
        }
    }
}
