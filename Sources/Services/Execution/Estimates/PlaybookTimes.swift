import ClusterModel
import Config
import NodeAPI

/// How long a playbook takes on each machine of a cluster, in seconds.
struct PlaybookTimes {
    private struct RoleWork {
        /// The checks and preparations before the first cordon.
        var preparation = ScriptWork()
        var steps = ScriptWork()
        /// The reboots of steps whose `check` can find that no reboot is due.
        var conditionalReboots = 0.0
    }

    private struct Key: Hashable {
        var role: PlaybookNodeRole
        /// Empty for all nodes that no script names.
        var node: String
    }

    private let playbook: Playbook
    private let reader: ScriptWorkReader
    private let cluster: Cluster
    private let observations: [String: MachineObservation]
    private let pods: PodMoveTimes
    private var cache: [Key: RoleWork] = [:]
    /// The names of the steps whose time is a guess.
    private(set) var guessedSteps: Set<String> = []
    /// The longest reboot of a machine that has not reported its boot. Nil if there is none.
    private(set) var assumedReboot: Double?
    /// True if the number of updates is unknown for some machine.
    private(set) var assumesUpdates = false

    /// After a reboot, the static pods must start and pass their probes.
    private static let controlPlaneStart = 25.0

    init(
        _ work: PlaybookWithInputs,
        in cluster: Cluster,
        _ observed: [String: MachineObservation],
        pods: PodMoveTimes
    ) {
        (playbook, self.cluster, observations, self.pods) = (work.playbook, cluster, observed, pods)
        reader = ScriptWorkReader(work, nodes: cluster.nodes.map(\.name))
    }

    mutating func preparation(of node: String, role: PlaybookNodeRole) -> Double {
        let preparation = work(of: node, role: role).preparation
        return preparation.seconds(on: speed(of: node), updates: observations[node]?.updates)
    }

    mutating func steps(of node: String, role: PlaybookNodeRole) -> Double {
        let (work, observed, speed) = (self.work(of: node, role: role), observations[node], self.speed(of: node))
        var steps = work.steps
        steps.reboots += work.conditionalReboots * (observed?.willReboot.map { $0 ? 1 : 0 } ?? 0.5)
        if role != .worker { steps.seconds += steps.reboots * Self.controlPlaneStart }
        if steps.reboots > 0, observed?.boot == nil { assumedReboot = max(assumedReboot ?? 0, speed.reboot) }
        if steps.systemUpdates > 0, observed?.updates == nil { assumesUpdates = true }
        return steps.seconds(on: speed, updates: observed?.updates)
    }

    mutating func onceStep(named name: String) -> Double {
        guard let step = playbook.onceSteps.first(where: { $0.step.name == name })?.step else { return 0 }
        let work = reader.work(of: step, on: "", role: .firstControlPlane)
        if work.hasGuess { guessedSteps.insert(name) }
        return work.seconds(on: speed(of: ""), updates: nil)
    }

    private func speed(of node: String) -> MachineSpeed {
        MachineSpeed(of: cluster.node(node), boot: observations[node]?.boot, pods: pods)
    }

    private mutating func work(of node: String, role: PlaybookNodeRole) -> RoleWork {
        let key = Key(role: role, node: reader.namedNodes.contains(node) ? node : "")
        if let known = cache[key] { return known }
        var result = RoleWork()
        for step in playbook.preflight(for: role) + playbook.preparations(for: role) {
            result.preparation.add(reader.work(of: step, on: node, role: role))
        }
        let steps = playbook.steps(for: role)
        for step in steps {
            let work = reader.work(of: step, on: node, role: role)
            if work.hasGuess { guessedSteps.insert(step.name) }
            result.steps.add(work)
            guard step.reboot else { continue }
            // A step that is only a check and a reboot depends on the steps before it. Any other step checks whether
            // it has already run.
            let isConditional = step.check != nil && step.run == nil && steps.count > 1
            if isConditional { result.conditionalReboots += 1 } else { result.steps.reboots += 1 }
        }
        cache[key] = result
        return result
    }
}
