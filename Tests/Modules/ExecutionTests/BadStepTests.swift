import ClusterModel
import Config
import Execution
import PlanModel
import Rollout
import Simulation
import TestSupport
import Testing

/// Plays runs whose step breaks one thing on its node. The rules in `RunSimulation+Rules.swift` judge each process.
struct BadStepTests {
    /// These seeds reach rare states, such as a pod that restarts while the baseline is recorded.
    private static let rareSeeds: Set<UInt64> = [31, 56, 68, 71, 83, 105, 200, 237, 278, 538, 939]

    @Test(
        arguments: rareSeeds.union(1...UInt64(TestThoroughness.cases(26, of: 1000))).sorted().map(BadStepScenario.init)
    )
    func `a bad step harms one node, however the run is interrupted and ended`(scenario: BadStepScenario) throws {
        let whole = scenario.makeSimulation()
        let verdict = Verdict(of: whole, try whole.runProcess())
        #expect(verdict == Verdict(rightFor: scenario, repairs: 0), "without the interruption")

        var interrupted = scenario.makeSimulation()
        let conclusion = try scenario.interruptAndContinue(&interrupted, like: whole)
        #expect(Verdict(of: interrupted, conclusion) == verdict, "with the interruption")

        guard conclusion?.whyHalted != nil, [.abort, .resume, .repairAndResume].contains(scenario.ending) else {
            return
        }
        let repairs = scenario.ending == .repairAndResume ? 1 : 0
        if repairs > 0 { interrupted.change { $0.repair() } }
        interrupted.wait(.seconds(10))
        let holder = try #require(try interrupted.sharedRunState).holder
        let end = try interrupted.runProcess(aborts: scenario.ending == .abort, holder: holder)
        #expect(Verdict(of: interrupted, end) == Verdict(rightFor: scenario, repairs: repairs), "after the ending")
    }

    @Test(arguments: [false, true])
    func `a suspect node ends cordoned after a crash at any point`(aborts: Bool) throws {
        let scenario = BadStepScenario(seed: 692)
        try #require(scenario.fault == .podsCrash)
        let whole = scenario.makeSimulation()
        _ = try whole.runProcess()
        for point in (1...whole.crashPoints).reversed() {
            let crashed = try scenario.makeSimulation().crash(at: point)
            guard crashed.events.contains(where: { if case .nodeSuspected = $0 { true } else { false } }) else {
                break
            }
            _ = try crashed.runProcess(aborts: aborts)
            #expect(crashed.state.harmedNodesInService == [], "crash point \(point)")
        }
    }
}

private struct Verdict: Equatable {
    let isFinished: Bool
    let nodesWithStep: Int
    let harmedNodesInService: [String]

    init(of simulation: RunSimulation, _ conclusion: RunFinalStatus?) {
        let world = simulation.state
        (isFinished, nodesWithStep) = (conclusion == .finished, world.harm.nodesWithStep.count)
        harmedNodesInService = world.harmedNodesInService
    }

    init(rightFor scenario: BadStepScenario, repairs: Int) {
        (isFinished, harmedNodesInService) = (scenario.fault == nil, [])
        nodesWithStep = scenario.fault.map { $0.nodesToReach + repairs } ?? scenario.workers
    }
}

/// All that a seed decides. A failed test prints it.
struct BadStepScenario: Sendable, CustomTestStringConvertible {
    enum Interruption: CaseIterable { case stop, crash, takeover, pauseAfterFirstWave }
    enum Ending: CaseIterable { case halt, undo, undoThatDoesNotHeal, abort, resume, repairAndResume }
    /// What happens besides the step, and must change nothing.
    enum Noise: CaseIterable { case oneRestartElsewhere, brokenProbe, probeOfSinglePod }

    let seed: UInt64
    let fault: SimulatedHarm.Fault?
    var workers: Int
    var waveSize: Int
    let pace: NextWaveStartPolicy
    var reboots: Bool
    var checksConnections: Bool
    let noise: [Noise]
    let interruption: Interruption
    /// How much of the run is over at the interruption.
    let percent: Int
    let ending: Ending

    init(seed: UInt64) {
        var random = SplitMix(seed: seed)
        func draw<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
        // The faults take turns, so that a few seeds cover all of them.
        let faults: [SimulatedHarm.Fault?] = [nil] + SimulatedHarm.Fault.allCases
        let fault = faults[Int(seed) % faults.count]
        let (workers, interruption) = (draw([3, 4, 5]), draw(Interruption.allCases))
        (self.seed, self.fault, self.workers, self.interruption) = (seed, fault, workers, interruption)
        // The single pod is tied to the first node of the plan, and a late fault can spare only the later waves.
        waveSize = fault == .singlePodCrashes || interruption == .pauseAfterFirstWave ? 1 : draw(Array(1..<workers))
        pace = draw(NextWaveStartPolicy.allCases)
        ending = draw(Ending.allCases.filter { Self.isPossible($0, with: fault) })
        reboots = random.chance(30)
        // Connections make a run several times slower to simulate.
        checksConnections = fault == .probePodUnreachable || fault == .podsUnreachable || random.chance(10)
        noise = Noise.allCases.filter { _ in random.chance(40) }
        percent = random.below(100)
    }

    /// Returns a scenario whose step does no harm.
    static func harmless(seed: UInt64) -> Self { Self(seed: seed * UInt64(SimulatedHarm.Fault.allCases.count + 1)) }

    private static func isPossible(_ ending: Ending, with fault: SimulatedHarm.Fault?) -> Bool {
        guard let fault else { return ending == .halt || ending == .undo }
        return switch ending {
        case .undoThatDoesNotHeal: fault.showsWhileCordoned
        // After a repair of these faults, the step would harm no further node.
        case .repairAndResume: fault != .singlePodCrashes && fault != .machineNotRecorded
        default: true
        }
    }

    var testDescription: String {
        "seed \(seed): \(fault.map { "\($0)" } ?? "no fault"), \(interruption) at \(percent) %, ending \(ending), "
            + "\(workers) workers, waves of \(waveSize), pace \(pace), reboots \(reboots), "
            + "connections \(checksConnections), noise \(noise.map { "\($0)" })"
    }

    func makeSimulation() -> RunSimulation {
        var random = SplitMix(seed: ~seed)
        let cluster = makeCluster(singlePodOn: fault == .singlePodCrashes ? 0 : random.below(workers))
        let fleet = SimulatedCluster.generated(from: cluster, schedulerNoise: 1, using: &random)
        let restartDelay = Duration.seconds(1 + random.below(20))
        var world = SimulatedWorld(fleet, random: random)
        (world.harm.fault, world.harm.undoHeals) = (fault, ending == .undo)
        if noise.contains(.oneRestartElsewhere) { world.schedule(.restart(.onUntouchedNode), after: restartDelay) }

        var simulation = RunSimulation(world, workers: workers, waveSize: waveSize)
        if ending == .undo || ending == .undoThatDoesNotHeal {
            simulation.allowUndo()
            simulation.outline.undoesFailures = true
        }
        if !reboots {
            simulation.steps.removeLast()
            simulation.outline.steps = simulation.outline.steps.mapValues { $0.dropLast() }
        }
        var options = PodStartCheckOptions(notReadyDelay: .seconds(60))
        // The watch outlasts a reboot and an interruption, so that the first node always has its pods for a while.
        (options.recordsBaseline, options.firstNodeWatch) = (true, .seconds(reboots ? 130 : 90))
        (simulation.outline.podCheck, simulation.outline.startsWithOneNode) = (options, true)
        simulation.outline.timeouts = RunTimeouts(drain: .seconds(600), nodeReady: .seconds(90), recover: .seconds(300))
        (simulation.outline.pace, simulation.validator) = (pace, MaxOutValidator(maxOut: waveSize))
        simulation.storesStateInCluster = true
        simulation.observeHarm(
            checksConnections: checksConnections,
            hasBrokenProbe: noise.contains(.brokenProbe),
            probesSinglePod: noise.contains(.probeOfSinglePod)
        )
        return simulation
    }

    /// Each node has a pod of `web`. So the next drain brings one to a maintained node, which is the emptiest.
    private func makeCluster(singlePodOn home: Int) -> Cluster {
        let nodes = (1...workers + 1).map { number in
            Node(name: "n\(number)", labels: ["name": "n\(number)"], allocatable: ResourceAmounts(cpu: 4000, pods: 50))
        }
        func pod(of workload: WorkloadID, on node: Node) -> Pod {
            let name = "\(workload.name)-\(node.name)"
            return Pod(
                id: PodID(namespace: workload.namespace, name: name),
                uid: name,
                labels: ["app": workload.name],
                node: node.name,
                owner: OwnerReference(
                    kind: workload.kind == "DaemonSet" ? "DaemonSet" : "ReplicaSet",
                    name: workload.name
                ),
                workload: workload
            )
        }
        var single = pod(of: SimulatedHarm.single, on: nodes[home])
        if fault == .singlePodCrashes { single.nodeSelector = nodes[home].labels }
        let others = nodes.flatMap { [pod(of: SimulatedHarm.web, on: $0), pod(of: SimulatedHarm.daemon, on: $0)] }
        let workloads = [
            Workload(id: SimulatedHarm.web, replicas: nodes.count), Workload(id: SimulatedHarm.single, replicas: 1),
            Workload(id: SimulatedHarm.daemon, replicas: nil),
        ]
        return Cluster(nodes: nodes, pods: others + [single], workloads: workloads)
    }

    /// Interrupts the run at a point that `whole` has passed, and continues it in a new process.
    func interruptAndContinue(_ simulation: inout RunSimulation, like whole: RunSimulation) throws -> RunFinalStatus? {
        switch interruption {
        case .stop:
            let length = whole.stage.now.since(RunSimulation.start)
            _ = try simulation.runProcess(stoppedAt: RunSimulation.start + length * percent / 100)
        case .crash, .takeover:
            _ = try simulation.runProcess(dyingAt: 1 + whole.crashPoints * percent / 100)
        case .pauseAfterFirstWave:
            // A machine is compared only before its uncordon, so its faults cannot begin later.
            simulation.change { $0.harm.isDelayed = fault != .serviceLost }
            simulation.outline.lastWave = 1
            _ = try simulation.runProcess()
            simulation.outline.lastWave = nil
            simulation.change { $0.beginDelayedHarm() }
        }
        simulation.wait(.seconds(10))
        guard interruption == .takeover, try simulation.fetchJournal() else { return try simulation.runProcess() }
        return try simulation.runProcess(holder: "b", takesOver: true)
    }
}
