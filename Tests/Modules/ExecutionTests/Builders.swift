import ClusterModel
import Config
import NodeAPI
import PlanModel
import Rollout

extension RunStateMachineConfiguration {
    /// Creates a spec in which every node has the same steps.
    init(_ waves: [[String]], steps: [String] = ["patch"]) {
        self.init(
            waves: zip(1..., waves).map { Wave(number: $0, rounds: 1, nodes: $1, moves: []) },
            steps: Dictionary(uniqueKeysWithValues: Set(waves.joined()).map { ($0, steps) })
        )
    }

    /// Returns the same job for every node. The job has a `needed` script only if there are both preparations and
    /// steps.
    func nodeJobs(_ steps: [PlaybookStep], after preparations: [PlaybookStep]) -> [String: NodePlaybookSteps] {
        let needed = preparations.isEmpty || steps.isEmpty ? [] : ["ask"]
        return self.steps.keys.reduce(into: [:]) { jobs, name in
            let node = NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root"))
            jobs[name] = NodePlaybookSteps(
                target: node,
                needed: needed,
                preparations: preparations,
                steps: steps,
                variables: [:]
            )
        }
    }
}

extension RunView {
    init(_ spec: RunStateMachineConfiguration, after events: [RunEvent], at instant: Instant = RunSimulation.start) {
        self.init(spec)
        for event in events { apply(event, at: instant) }
    }
}

extension RunMetadata {
    static let first = RunMetadata(
        id: "run-1",
        startedAt: RunSimulation.start,
        startedBy: "ops@a",
        cluster: "sim",
        plan: ""
    )
}

extension Node {
    static func small(_ name: String) -> Node { Node(name: name, allocatable: ResourceAmounts(cpu: 4000, pods: 10)) }
}

extension Pod {
    /// Returns a pod that belongs to a Deployment of the same name.
    static func only(of name: String, on node: String) -> Pod {
        let workload = WorkloadID(kind: "Deployment", namespace: "shop", name: name)
        let owner = OwnerReference(kind: "ReplicaSet", name: name)
        return Pod(id: PodID(namespace: "shop", name: name), uid: name, node: node, owner: owner, workload: workload)
    }
}

extension Cluster {
    /// Creates a cluster in which each pod is the only replica of its workload.
    init(_ nodes: [Node], singles pods: [Pod]) {
        let workloads = pods.compactMap(\.workload).map { Workload(id: $0, replicas: 1) }
        self.init(nodes: nodes, pods: pods, workloads: workloads)
    }
}

extension RunFinalStatus {
    /// The reason for the halt. Nil if the run did not halt.
    var whyHalted: String? { if case .halted(let reason) = self { "\(reason)" } else { nil } }
}

extension RunEvent {
    static let firstWave = RunEvent.waveAdmitted(wave: 1, healthy: [])
    static let patched = RunEvent.stepFinished(
        node: "a",
        step: 0,
        report: PlaybookStepResult(name: "patch", outcome: .done)
    )

    var isAdmission: Bool { if case .waveAdmitted = self { true } else { false } }
    var isCordon: Bool { if case .cordoned = self { true } else { false } }
    var whyHeld: String? { if case .nodeStartsPaused(let reason) = self { "\(reason)" } else { nil } }
}
