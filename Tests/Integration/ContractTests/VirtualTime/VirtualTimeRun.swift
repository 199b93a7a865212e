import ClusterModel
import PlanModel
import Planning
import Rollout
import RunScenarios
import Simulation

/// A random run on a random fake cluster in virtual time, with faults and kills. One seed determines everything.
struct VirtualTimeRun {
    var cluster: FakeKubernetes
    /// Records the observations of the run and the watcher. Nil if the test does not need them.
    var recording: SimulationRecording?
    /// Records outages and failovers. Nil if the test does not need them.
    private(set) var users: OutageAndFailoverRecorder?
    /// True if a primary switches over to a replica on a node that is already done.
    private var switchesOver = false
    /// The Deployments whose pod is moved by a rollout restart instead of an eviction.
    private var starters: Set<WorkloadID> = []
    /// True to make the maintenance step fail on every node.
    var stepsFail = false
    private(set) var pdbChecker = PDBViolationChecker()
    private var kills = 0
    private var script: RandomRunScenario
    private let outline: RunStateMachineConfiguration
    private var machine: RunStateMachine
    /// The recorded events, which are the only state that survives a kill.
    private var journal: [(event: RunEvent, at: Instant)] = []
    private var queue: [RunEffect] = []
    private var steps: [(at: Instant, event: RunEvent)] = []
    private var wake: Instant?
    private var seen = -1
    /// The node that another user cordoned before the run.
    let externallyCordonedNode: String

    static let run = "run-1"
    private static let morning = Instant(milliseconds: 1_795_413_600_000)

    /// - Parameter isPlanned: true to use the planner's waves, false to order the nodes by name.
    init(seed: UInt64, isPlanned: Bool, pace: NextWaveStartPolicy = .wave) {
        script = RandomRunScenario(seed: seed)
        cluster = FakeKubernetes(seed: seed, startingAt: Self.morning)
        let nodes = (1...script.nodeCount).map { "n\($0)" }
        externallyCordonedNode = "n\(nodes.count + 1)"
        for (index, name) in (nodes + [externallyCordonedNode]).enumerated() {
            cluster.create(.node(name: name, zone: index % 2 == 0 ? "b" : "a"))
        }
        for app in script.apps { cluster.create(app) }
        cluster.advanceUntilIdle()
        let waves = isPlanned ? Self.plan(nodes, script.maxOut, cluster) : Self.byName(nodes, script.maxOut)
        var outline = RunStateMachineConfiguration(
            waves: waves,
            steps: Dictionary(uniqueKeysWithValues: waves.flatMap(\.nodes).map { ($0, ["service"]) }),
            rebalances: seed % 2 == 0,
            pace: pace,
            timeouts: RunTimeouts(drain: .seconds(300), nodeReady: .seconds(120), recover: .seconds(300))
        )
        outline.podCheck = PodStartCheckOptions(notReadyDelay: .seconds(5))
        (self.outline, machine) = (outline, RunStateMachine(outline))
        cluster.send("PATCH", "/api/v1/nodes/\(externallyCordonedNode)", ["spec": ["unschedulable": true]])
    }

    /// Creates a run without faults that records outages and failovers.
    ///
    /// - Parameters:
    ///   - starters: Deployments whose replacement pod starts before the old pod stops.
    ///   - switchesOver: true if a primary switches over to a replica on a node that is already done.
    ///   - rebalances: true if pods move to emptier nodes at the end.
    init(
        on cluster: FakeKubernetes,
        _ waves: [Wave],
        starters: Set<WorkloadID> = [],
        switchesOver: Bool = false,
        rebalances: Bool = false
    ) {
        script = RandomRunScenario(seed: 1)
        (self.cluster, self.starters, externallyCordonedNode) = (cluster, starters, "")
        outline = RunStateMachineConfiguration(
            waves: waves,
            steps: Dictionary(uniqueKeysWithValues: waves.flatMap(\.nodes).map { ($0, ["service"]) }),
            rebalances: rebalances
        )
        machine = RunStateMachine(outline)
        users = OutageAndFailoverRecorder()
        self.switchesOver = switchesOver
    }

    private var finishedNodes: Set<String> {
        Set(machine.run.nodes.filter { [.returned, .recovered].contains($0.value.phase) }.keys)
    }

    private static func byName(_ nodes: [String], _ size: Int) -> [Wave] {
        stride(from: 0, to: nodes.count, by: size).enumerated().map { number, start in
            let wave = nodes[start..<min(start + size, nodes.count)]
            return Wave(number: number + 1, rounds: 1, nodes: Array(wave), moves: [])
        }
    }

    private static func plan(_ nodes: [String], _ size: Int, _ cluster: FakeKubernetes) -> [Wave] {
        let planner = Planner(
            cluster: cluster.directSnapshot(),
            policy: MaintenancePolicy(maxOut: .count(size)),
            request: PlanRequest(purpose: .maintenance, nodeNames: nodes),
            createdAt: cluster.now
        )
        return planner.plan().waves
    }

    enum RunEnd: Equatable {
        case finished
        case halted(String)
        /// The run made no more progress.
        case stuck
    }

    /// Executes the run to its end. Resumes it after a halt, up to three times.
    ///
    /// - Parameter steps: after this many steps in a row, the process dies and is never resumed.
    mutating func drive(dyingAfter steps: Int = .max) -> RunEnd {
        var end = RunEnd.stuck
        for _ in 0..<4 {
            end = driveOnce(atMost: steps)
            guard case .halted = end else { return end }
            resumeInNewProcess()
        }
        return end
    }

    private mutating func driveOnce(atMost steps: Int) -> RunEnd {
        for _ in 0..<min(steps, users == nil ? 4000 : 200_000) {
            let choice = switchesOver ? finishedNodes : []
            users?.update(at: &cluster, choice: choice)
            if let conclusion = machine.run.conclusion {
                switch conclusion {
                case .finished: return .finished
                case .halted(let reason): return .halted(reason.description)
                case .aborted: return .halted("aborted")
                }
            }
            if users == nil, script.below(60) == 0, kills < 3 {
                kills += 1
                // A kill loses all queued effects. Sometimes the first effect is performed but not recorded.
                if let effect = queue.first, script.below(2) == 0 { _ = perform(effect) }
                resumeInNewProcess()
            }
            if users == nil, script.below(40) == 0 { fault() }
            if let effect = next() {
                for event in perform(effect) { record(event) }
                take(machine.handle(.tick, at: cluster.now))
            } else if seen != cluster.resourceVersion {
                seen = cluster.resourceVersion
                take(machine.handle(.observed(observe(runIsThere: true)), at: cluster.now))
            } else if !advance() {
                return .stuck
            }
        }
        return .stuck
    }

    private mutating func next() -> RunEffect? {
        if let due = steps.firstIndex(where: { $0.at <= cluster.now }) {
            return .record(steps.remove(at: due).event)
        }
        return queue.isEmpty ? nil : queue.removeFirst()
    }

    private mutating func take(_ effects: [RunEffect]) {
        for effect in effects {
            if case .wake(let instant) = effect {
                wake = min(wake ?? instant, instant)
            } else {
                queue.append(effect)
            }
        }
    }

    /// Advances the time to the next event. Returns false if there is none.
    private mutating func advance() -> Bool {
        let moments = [wake, cluster.nextEventTime, steps.map(\.at).min()].compactMap { $0 }
        guard let next = moments.min() else { return false }
        // Batch all changes within 200 ms into one observation.
        cluster.advance(to: max(next, cluster.now) + .milliseconds(200))
        if let moment = wake, moment <= cluster.now {
            wake = nil
            take(machine.handle(.tick, at: cluster.now))
        }
        return true
    }

    /// Returns the current snapshot, and adds it to the recording.
    @discardableResult
    mutating func observe(runIsThere: Bool) -> Cluster {
        let snapshot = cluster.directSnapshot()
        recording?.record(at: cluster, snapshot, runIsThere: runIsThere)
        return snapshot
    }

    /// Simulates a new process that replays the journal and resumes the run.
    private mutating func resumeInNewProcess() {
        if recording != nil { advanceWithoutProcess() }
        queue = []
        steps = []
        wake = nil
        seen = -1
        machine = RunStateMachine(outline)
        for entry in journal { machine.apply(entry.event, at: entry.at) }
        record(.resumed)
    }

    /// Advances the time while the run has no process.
    private mutating func advanceWithoutProcess() {
        recording?.die(lastEvent: journal.last?.at)
        for _ in 0...script.below(3) {
            cluster.advance(to: cluster.now + .seconds(1 + script.below(20)))
            observe(runIsThere: false)
        }
    }

    private mutating func record(_ event: RunEvent) {
        journal.append((event, cluster.now))
        take(machine.handle(.recorded(event), at: cluster.now))
    }

    // MARK: Actions

    private mutating func perform(_ effect: RunEffect) -> [RunEvent] {
        switch effect {
        case .validateWave(let wave): return [.waveAdmitted(wave: wave, healthy: health)]
        case .validateEarlyStart(let nodes, _): return startEarly(nodes)
        case .prepare(let node): return [.prepared(node: node, steps: [])]
        case .cordon(let node):
            setCordon(of: node, owner: .string(Self.run))
            return [.cordoned(node: node)]
        case .uncordon(let node): return uncordon(node)
        case .evict(let node, let pod, let uid): return [evict(pod, uid, from: node)]
        case .runStep(let node, let step, _):
            let report = PlaybookStepResult(name: "service", outcome: stepsFail ? .failed : .done)
            let pause = Duration.seconds(1 + Int64(script.below(20)))
            steps.append((cluster.now + pause, .stepFinished(node: node, step: step, report: report)))
            return []
        case .recordBaseline: return [.baselineRecorded(baseline: RunBaseline())]
        case .compareMachine(let node): return [.machineCompared(node: node, changes: [], hasPassed: true)]
        case .retestNode(let node):
            return [.firstNodeTested(node: node, pod: PodStartCheck.servingPod(on: node, in: machine.run)?.id)]
        case .runProbePod(let node):
            // Every second node has no probe pod, so its first regular pod proves that pods can start.
            let hasProbe = (node.utf8.last ?? 0).isMultiple(of: 2)
            return [hasProbe ? .podStarted(node: node, pod: nil) : .probeUnavailable(node: node, reason: nil)]
        case .runTask(let task): return [.taskFinished(task: task)]
        case .record(let event), .inquire(let event): return [event]
        case .rebalance(let mayMove):
            if let event = Rebalancing.nextRelocation(mayMove: mayMove, in: machine.run) { return [event] }
            take(machine.handle(.dropped(effect), at: cluster.now))
            return []
        case .delete, .undoStep, .steer, .checkGate, .wake, .conclude, .copyNodeMetadata, .evacuate, .deleteNode,
            .awaitScript, .deleteProbePod, .reachPods, .observeServices, .measureNode, .tryConnections,
            .recheckPermission, .runBeforeDrain, .runAfterReturn, .inspectFileUsers, .startWitness, .endWitness,
            .installAhead, .changeDefaultKernel:
            return []
        }
    }

    private var health: [WorkloadHealth] {
        WatchedClusterCache(cluster.directSnapshot()).healthyPods.sorted { $0.key < $1.key }.map {
            .init(workload: $0, healthy: $1)
        }
    }

    /// Starts one node early, if fewer than two nodes are cordoned.
    private mutating func startEarly(_ nodes: [String]) -> [RunEvent] {
        guard machine.run.recorded.cordonedNodes.count < 2, let node = nodes.first else {
            take(machine.handle(.noEarlyStart, at: cluster.now))
            return []
        }
        return [.startedEarly(node: node, healthy: health)]
    }

    /// - Parameter owner: the owner of the cordon, or null to uncordon.
    private mutating func setCordon(of node: String, owner: FakeAPIJSONValue) {
        var patch: FakeAPIJSONValue = ["metadata": ["annotations": [Node.cordonOwnerAnnotation: owner]]]
        patch["spec"] = ["unschedulable": owner == .null ? .null : true]
        cluster.send("PATCH", "/api/v1/nodes/\(node)", patch)
    }

    private mutating func uncordon(_ node: String) -> [RunEvent] {
        let spec = cluster.object(.node, ObjectKey(namespace: "", name: node))?["spec"]
        setCordon(of: node, owner: .null)
        // A killed process has already uncordoned the node.
        if spec?["unschedulable"]?.bool != true { return [.foundUncordoned(node: node), .uncordoned(node: node)] }
        return [.uncordoned(node: node)]
    }

    private mutating func evict(_ pod: PodID, _ uid: String, from node: String) -> RunEvent {
        if let starter = starters.first(where: { $0.namespace == pod.namespace && pod.name.hasPrefix("\($0.name)-") }) {
            let template: FakeAPIJSONValue = ["metadata": ["annotations": ["evenkeel.io/moved-pod": .string(uid)]]]
            let path = "/apis/apps/v1/namespaces/\(pod.namespace)/deployments/\(starter.name)"
            cluster.send("PATCH", path, ["spec": ["template": template]])
            return .evictionAdmitted(node: node, pod: pod, uid: uid)
        }
        let key = ObjectKey(namespace: pod.namespace, name: pod.name)
        // Check before the request, because copying the cluster for a later check would be too slow.
        let violations =
            cluster.object(.pod, key).map { pdbChecker.violationsIfEvicted(at: key, $0, in: cluster) } ?? []
        let eviction: FakeAPIJSONValue = [
            "apiVersion": "policy/v1", "kind": "Eviction",
            "metadata": ["name": .string(pod.name), "namespace": .string(pod.namespace)],
            "deleteOptions": ["preconditions": ["uid": .string(uid)]],
        ]
        switch cluster.send("POST", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction", eviction).status {
        case 201:
            pdbChecker.granted(violations)
            return .evictionAdmitted(node: node, pod: pod, uid: uid)
        case 404, 409: return .podGone(node: node, pod: pod, uid: uid)
        default:
            return .evictionRefused(node: node, pod: pod, uid: uid, reason: "429", retryAt: cluster.now + .seconds(5))
        }
    }

    // MARK: Faults

    private mutating func fault() {
        switch script.fault() {
        case .nodeLoss(let number):
            pdbChecker.expectLoss(of: "n\(number)", in: cluster)
            cluster.reboot(node: "n\(number)", duration: .seconds(10))
        case .scale(let replicas): change("app0", replicas: replicas)
        case .tightenBudget:
            pdbChecker.expectChange(in: cluster)
            let rule: FakeAPIJSONValue = ["maxUnavailable": 1, "minAvailable": .null]
            cluster.send("PATCH", "/apis/policy/v1/namespaces/shop/poddisruptionbudgets/app0", ["spec": rule])
        case .controllersStop:
            cluster.setControllersRunning(false)
            cluster.advance(to: cluster.now + .seconds(4))
            cluster.setControllersRunning(true)
            pdbChecker.expectCatchingUp(in: cluster)
        case .watchLost:
            recording?.loseWatch(at: cluster.now)
            take(machine.handle(.watchLost(since: cluster.now), at: cluster.now))
        case .staleWatch: cluster.advance(to: cluster.now + .seconds(3))
        }
        seen = -1
    }

    private mutating func change(_ app: String, replicas: Int) {
        pdbChecker.expectChange(in: cluster)
        for plural in ["deployments", "statefulsets"] {
            let path = "/apis/apps/v1/namespaces/shop/\(plural)/\(app)"
            cluster.send("PATCH", path, ["spec": ["replicas": FakeAPIJSONValue(replicas)]])
        }
    }

    // MARK: The final state

    /// The owner annotation of each cordoned node. The value is empty if there is no annotation.
    var cordons: [String: String] {
        cluster.objects(.node).reduce(into: [:]) { cordons, entry in
            guard entry.object["spec", "unschedulable"] == true else { return }
            let owner = entry.object["metadata", "annotations", Node.cordonOwnerAnnotation]?.string
            cordons[entry.key.name] = owner ?? ""
        }
    }

    /// The nodes that the run has recorded as cordoned.
    var recordedCordons: [String] { machine.run.recorded.cordonedNodes }
    var waves: [Wave] { outline.waves }
    var plannedNodes: [String] { waves.flatMap(\.nodes) }
    var events: [TimestampedRunEvent] { journal.map { TimestampedRunEvent(at: $0.at, event: $0.event) } }

    /// How often each node was maintained.
    var maintenanceCounts: [String: Int] {
        journal.reduce(into: [:]) { counts, entry in
            if case .stepFinished(let node, _, _) = entry.event { counts[node, default: 0] += 1 }
        }
    }
}

extension FakeKubernetes {
    fileprivate mutating func create(_ app: RandomRunScenario.ScenarioWorkload) {
        create(workload: app)
        create(budget: app)
    }

    mutating func create(workload app: RandomRunScenario.ScenarioWorkload) {
        let pod = FakePodTemplate(grace: 2)
        create(
            app.isOrdered
                ? .statefulSet("shop", app.name, replicas: app.replicas, pod: pod)
                : .deployment("shop", app.name, replicas: app.replicas, pod: pod)
        )
    }

    mutating func create(budget app: RandomRunScenario.ScenarioWorkload) {
        switch app.rule {
        case .minAvailable(let count): create(.budget("shop", app.name, minAvailable: FakeAPIJSONValue(count)))
        case .maxUnavailable(let limit):
            let value = Int(limit).map { FakeAPIJSONValue($0) } ?? .string(limit)
            create(.budget("shop", app.name, maxUnavailable: value))
        }
    }
}
