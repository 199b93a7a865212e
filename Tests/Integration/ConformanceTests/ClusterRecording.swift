/// The recorded changes of a cluster over a period, and the workload availability computed from them.
struct ClusterRecording: Sendable {
    enum Event: Sendable {
        case pod(ObservedPod)
        case podGone(uid: String)
        case node(ObservedNode)
        case budget(ObservedPDB)
        /// The desired replica count of a workload.
        case replicas(String, Int)
    }

    struct TimedEvent: Sendable {
        let time: ContinuousClock.Instant
        /// The resource version, which gives the order of events in the cluster.
        let revision: Int
        let event: Event
    }

    /// Defines when a pod no longer counts as available.
    enum AvailabilityRule: Sendable {
        /// The pod counts until it is not Ready or its object is gone.
        case untilGone
        /// The pod counts until its deletion starts, as in the disruption controller.
        case untilTerminating

        func counts(_ pod: ObservedPod) -> Bool {
            switch self {
            case .untilGone: pod.ready
            case .untilTerminating: pod.ready && !pod.terminating
            }
        }
    }

    /// A state in which fewer pods were healthy than a PDB requires.
    struct PDBViolation: Hashable, Sendable {
        let budget: String
        let healthy: Int
        let desired: Int
    }

    let start: ContinuousClock.Instant
    let pods: [ObservedPod]
    let nodes: [ObservedNode]
    /// The desired replicas of each workload, by `NAMESPACE/NAME`.
    let replicas: [String: Int]
    let budgets: [ObservedPDB]
    private(set) var events: [TimedEvent] = []
    /// The pods as last seen, by their UID.
    private(set) var lastPods: [String: ObservedPod]
    /// A description of each watch gap. Changes during a gap are unknown.
    private(set) var interruptions: [String] = []
    /// The ranges of resource versions that the watches missed.
    private(set) var gaps: [ClosedRange<Int>] = []

    init(
        start: ContinuousClock.Instant,
        pods: [ObservedPod],
        nodes: [ObservedNode] = [],
        replicas: [String: Int],
        budgets: [ObservedPDB] = []
    ) {
        self.start = start
        self.pods = pods
        self.nodes = nodes
        self.replicas = replicas
        self.budgets = budgets
        lastPods = Dictionary(uniqueKeysWithValues: pods.map { ($0.uid, $0) })
    }

    mutating func add(_ event: Event, at time: ContinuousClock.Instant, revision: Int = 0) {
        events.append(TimedEvent(time: time, revision: revision, event: event))
        Self.apply(event, to: &lastPods)
    }

    mutating func interrupt(_ reason: String, missing revisions: ClosedRange<Int>? = nil) {
        interruptions.append(reason)
        if let revisions { gaps.append(revisions) }
    }
}

extension ClusterRecording {
    /// Returns the number of available pods of a workload after each change.
    func serving(_ workload: String, _ rule: AvailabilityRule) -> [(time: ContinuousClock.Instant, count: Int)] {
        podStates().map { state in
            (state.time, state.pods.values.count { $0.workload == workload && rule.counts($0) })
        }
    }

    /// Returns the total time until `end` in which a workload had fewer than `wanted` available pods.
    func time(
        _ workload: String,
        below wanted: Int,
        _ rule: AvailabilityRule,
        until end: ContinuousClock.Instant
    ) -> Duration {
        let steps = serving(workload, rule)
        let ends = steps.dropFirst().map(\.time) + [end]
        return zip(steps, ends).filter { $0.0.count < wanted }.reduce(.zero) { $0 + ($1.0.time.duration(to: $1.1)) }
    }

    /// Describes each workload that has fewer ready pods than replicas.
    var degradedWorkloads: [String] {
        replicas.sorted { $0.key < $1.key }.compactMap { workload, wanted in
            let ready = lastPods.values.count { $0.workload == workload && $0.ready && !$0.terminating }
            return ready < wanted ? "\(workload) has \(ready) of \(wanted)" : nil
        }
    }

    /// Returns how many healthy pods the workload's PDB requires. Nil if it has no PDB.
    func desired(_ workload: String) -> Int? {
        guard let replicas = replicas[workload] else { return nil }
        return budgets.filter { $0.workload == workload }.map { $0.desiredHealthy(replicas: replicas) }.max()
    }

    /// All recorded states in which a PDB was violated.
    var violations: [PDBViolation] {
        budgets.sorted { $0.name < $1.name }.flatMap { budget in
            guard let replicas = replicas[budget.workload] else { return [PDBViolation]() }
            let desired = budget.desiredHealthy(replicas: replicas)
            return serving(budget.workload, .untilTerminating).filter { $0.count < desired }
                .map { PDBViolation(budget: budget.name, healthy: $0.count, desired: desired) }
        }
    }

    /// Returns the successive cordon states of a node, starting with the initial state.
    func cordons(of node: String) -> [Bool] {
        let later = events.compactMap { moment in
            if case .node(let fact) = moment.event { fact } else { nil }
        }
        return (nodes + later).filter { $0.name == node }.map(\.cordoned).reduce(into: []) { turns, cordoned in
            if turns.last != cordoned { turns.append(cordoned) }
        }
    }

    /// The maximum number of nodes that were cordoned at the same time.
    var maxCordoned: Int {
        var cordoned = Set(nodes.filter(\.cordoned).map(\.name))
        var most = cordoned.count
        for case .node(let node) in events.map(\.event) {
            if node.cordoned { cordoned.insert(node.name) } else { cordoned.remove(node.name) }
            most = max(most, cordoned.count)
        }
        return most
    }

    /// The UIDs of the pods that were seen terminating.
    var ended: Set<String> {
        var ended: Set<String> = []
        for case .pod(let pod) in events.map(\.event) where pod.terminating { ended.insert(pod.uid) }
        return ended
    }

    /// Returns the initial state of all pods, and the state after each pod change.
    private func podStates() -> [(time: ContinuousClock.Instant, pods: [String: ObservedPod])] {
        var pods = Dictionary(uniqueKeysWithValues: pods.map { ($0.uid, $0) })
        var states = [(start, pods)]
        for moment in events {
            switch moment.event {
            case .node, .budget, .replicas: continue
            case .pod, .podGone: Self.apply(moment.event, to: &pods)
            }
            states.append((moment.time, pods))
        }
        return states
    }

    private static func apply(_ event: Event, to pods: inout [String: ObservedPod]) {
        switch event {
        case .pod(let pod): pods[pod.uid] = pod
        case .podGone(let uid): pods[uid] = nil
        case .node, .budget, .replicas: break
        }
    }
}
