import ClusterModel
import PlanModel
import Rollout

/// Drives a `RunStateMachine` with a small cluster that the test can change freely.
///
/// Each method that sends an input returns the resulting effects, without timers and connections to pods. An inquiry
/// appears as the record of its event.
struct StateMachineHarness {
    static let start = Instant(milliseconds: 1_000_000)
    static let web = WorkloadID(kind: "Deployment", namespace: "shop", name: "web")

    var stateMachine: RunStateMachine
    var nodes = ["a", "b", "c"].map { Node(name: $0, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
    var pods: [Pod]
    var budgets: [DisruptionBudget] = []
    var volumes: [Volume] = []
    var workloads = [Workload(id: web, replicas: 2)]
    var serviceGroups: [WorkloadID: [WorkloadID]] = [:]
    var sharedServices = SharedServices()
    /// The versions of the API servers, by node, as their pods show them.
    var servers: [String: Version] = [:]
    /// False if the observed cluster does not yet show the run's cordons.
    var showsCordons = true
    private(set) var now = Self.start

    var run: RunView { stateMachine.run }

    init(
        _ waves: [[String]] = [["a"]],
        steps: [String] = ["patch"],
        pods: [Pod] = [],
        _ change: (inout RunStateMachineConfiguration) -> Void = { _ in }
    ) {
        var outline = RunStateMachineConfiguration(
            waves: zip(1..., waves).map { Wave(number: $0, rounds: 1, nodes: $1, moves: []) },
            steps: Dictionary(uniqueKeysWithValues: Set(waves.joined()).map { ($0, steps) })
        )
        change(&outline)
        (stateMachine, self.pods) = (RunStateMachine(outline), pods)
    }

    /// A copy with the first wave admitted and `events` recorded.
    ///
    /// - Parameter change: Sets up the cluster before it is first observed.
    func begun(
        _ events: [RunEvent] = [],
        _ change: (inout StateMachineHarness) -> Void = { _ in }
    ) -> StateMachineHarness {
        var machine = self
        change(&machine)
        machine.observe()
        machine.admit(1)
        machine.record(events)
        return machine
    }

    @discardableResult mutating func handle(
        _ input: RunInput,
        after duration: Duration = .zero
    ) -> [RunEffect] {
        now = now + duration
        return stateMachine.handle(input, at: now).compactMap { effect in
            switch effect {
            case .wake, .reachPods: nil
            case .inquire(let event): .record(event)
            default: effect
            }
        }
    }

    /// Advances the clock by `duration`, and sends the current cluster to the state machine.
    @discardableResult mutating func observe(after duration: Duration = .zero) -> [RunEffect] {
        var cluster = Cluster(
            nodes: nodes.map(cordoned),
            pods: pods,
            workloads: workloads,
            budgets: budgets,
            volumes: volumes
        )
        (cluster.effectiveServerVersions, cluster.serviceGroups) = (servers, serviceGroups)
        cluster.sharedServices = sharedServices
        return handle(.observed(cluster), after: duration)
    }

    /// The node, cordoned if the run has cordoned it.
    private func cordoned(_ node: Node) -> Node {
        guard showsCordons, run.nodes[node.name]?.isCordoned == true, !node.unschedulable else { return node }
        var node = node
        (node.unschedulable, node.cordonOwner) = (true, "run-1")
        return node
    }

    /// Reports events as written to the journal. Returns the effects after the last event.
    @discardableResult mutating func record(_ events: [RunEvent]) -> [RunEffect] {
        events.map { handle(.recorded($0)) }.last ?? []
    }

    @discardableResult mutating func record(_ events: RunEvent...) -> [RunEffect] { record(events) }

    /// Applies events as a new process does when it reads its journal, without computing effects.
    mutating func replay(_ events: [RunEvent]) { for event in events { stateMachine.apply(event, at: now) } }

    /// - Parameter waiting: The number of pods that wait for their own node.
    @discardableResult mutating func admit(_ wave: Int, waiting: Int? = nil) -> [RunEffect] {
        let healthy = pods.count { $0.isHealthy && $0.workload == Self.web }
        let health = WorkloadHealth(workload: Self.web, healthy: healthy, waiting: waiting)
        return record(.waveAdmitted(wave: wave, healthy: [health]))
    }

    /// Admits a wave with one node that has no pods, and runs the wave to its end.
    @discardableResult mutating func play(wave: Int, on node: String) -> [RunEffect] {
        admit(wave)
        return record(.maintained(node) + [.waveFinished(wave: wave)])
    }
}

extension Pod {
    /// A test pod whose UID is its name.
    static func named(
        _ name: String,
        on node: String?,
        ready: Bool = true,
        of workload: WorkloadID = StateMachineHarness.web,
        _ change: (inout Pod) -> Void = { _ in }
    ) -> Pod {
        var pod = Pod(id: .shop(name), uid: name, labels: ["app": "web"], node: node, workload: workload)
        (pod.phase, pod.ready) = (node == nil ? .pending : .running, ready && node != nil)
        pod.owner = OwnerReference(kind: workload.kind == "Deployment" ? "ReplicaSet" : workload.kind, name: "web-1")
        change(&pod)
        return pod
    }
}

extension [Pod] {
    /// The two pods `p` and `q` of the workload `web`.
    static func web(on first: String, _ second: String) -> [Pod] { [.named("p", on: first), .named("q", on: second)] }
}

extension PodID {
    static func shop(_ name: String) -> PodID { PodID(namespace: "shop", name: name) }
}

extension WorkloadID {
    static func shop(_ kind: String, _ name: String) -> WorkloadID { .init(kind: kind, namespace: "shop", name: name) }
}

extension Waiver {
    static func agreed(_ rule: Finding.Rule, _ subject: String, for time: Duration = .seconds(3600)) -> Waiver {
        Waiver(rule: rule, subject: subject, reason: "agreed", expires: StateMachineHarness.start + time)
    }
}

// Shorthands for events. The default node is `a`.

extension RunEvent {
    static func admitted(_ healthy: Int, of workload: WorkloadID = StateMachineHarness.web) -> RunEvent {
        .waveAdmitted(wave: 1, healthy: [WorkloadHealth(workload: workload, healthy: healthy)])
    }

    static func evicted(_ pod: String, from node: String = "a") -> RunEvent {
        .evictionAdmitted(node: node, pod: .shop(pod), uid: pod)
    }

    static func refused(_ pod: String, until moment: Instant) -> RunEvent {
        .evictionRefused(node: "a", pod: .shop(pod), uid: pod, reason: "needs 1, has 1", retryAt: moment)
    }

    static func gone(_ pod: String, from node: String = "a") -> RunEvent {
        .podGone(node: node, pod: .shop(pod), uid: pod)
    }

    static func patched(_ node: String = "a") -> RunEvent {
        .stepFinished(node: node, step: 0, report: PlaybookStepResult(name: "patch", outcome: .done))
    }

    static func failed(_ phase: NodePhase, _ reason: String) -> RunEvent {
        .nodeFailed(node: "a", phase: phase, reason: "\(reason)")
    }
}

extension [RunEvent] {
    static func emptied(_ node: String = "a") -> [RunEvent] { [.cordoned(node: node), .drained(node: node)] }

    /// The events of node `a` from its cordon to the end of its first step.
    static let afterFirstStep: [RunEvent] = [.cordoned(node: "a"), .drained(node: "a"), .patched()]

    /// The events of a node from its cordon to its uncordon.
    static func maintained(_ node: String = "a") -> [RunEvent] {
        emptied(node) + [.patched(node), .verified(node: node), .uncordoned(node: node)]
    }
}

extension RunEffect {
    static func eviction(of pod: String, from node: String = "a") -> RunEffect {
        .evict(node: node, pod: .shop(pod), uid: pod)
    }

    static func step(_ step: Int, on node: String = "a") -> RunEffect {
        .runStep(node: node, step: step, rebootedFrom: nil)
    }
    static func halt(_ reason: String) -> RunEffect { .record(.halted(reason: "\(reason)")) }
    static let haltOnRequest = RunEffect.record(.halted(reason: "interrupted", code: .interrupted))
}

extension [RunEffect] {
    static let end: [RunEffect] = [.record(.finished), .conclude(.finished)]

    /// The candidate nodes of each early start request.
    var earlyStartCandidates: [[String]] {
        compactMap { if case .validateEarlyStart(let nodes, _) = $0 { nodes } else { nil } }
    }

    var evictedPods: [String] {
        compactMap { if case .evict(_, let pod, _) = $0 { pod.name } else { nil } }.sorted()
    }
}
