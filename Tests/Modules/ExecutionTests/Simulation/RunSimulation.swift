import BackendAPI
import ClusterModel
import Config
import Execution
import NodeAPI
import PlanModel
import Rollout
import Simulation
import Synchronization
import Testing

/// A run on a simulated cluster. The run may take several processes to finish.
struct RunSimulation {
    static let start = SimulatedCluster.start

    let shared: CrashableBackend.SharedSimulationState
    let stage = VirtualTimeExecutor(at: start)
    let waves: [[String]]
    var steps = [PlaybookStep(name: "patch", run: "patch"), PlaybookStep(name: "reboot", reboot: true)]
    /// The steps that run on every machine before the first cordon.
    var preparations: [PlaybookStep] = [] {
        didSet {
            outline.nodesToPrepare = Set(outline.steps.keys)
            change { $0.preparations = Set(preparations.map(\.name)) }
        }
    }
    var outline: RunStateMachineConfiguration
    /// The nodes that were cordoned externally before the run.
    let externallyCordoned: Set<String>
    var gates: (any HealthGateChecker)?
    var quorum: (any QuorumChecker)?
    var probePods: (any ProbePodAPI)?
    var connectionChecks = ConnectionChecks.unsupported
    var inspector: (any MachineInspector)?
    var inPlaceInspector: (any InPlaceInspector)?
    var observers: [any ServiceObserver] = []
    /// The steps of the machines that are no Nodes, by machine name.
    var machineJobs: [String: NodePlaybookSteps] = [:]
    /// The steps that run once, by name.
    var onceJobs: [String: NodePlaybookSteps] = [:]
    /// Lets a test run the steps of machines that are no Nodes.
    var wrapShell: @Sendable (any NodeShell) -> any NodeShell = { $0 }
    /// Lets a test add features to the cluster.
    var wrapControl: @Sendable (any ClusterMaintenanceAPI) -> any ClusterMaintenanceAPI = { $0 }
    /// The kinds of the nodes and their updates.
    var changes: PlannedChanges?
    var unreachableNodes: [String: String] = [:]
    var nodeCommands = NodeCommandSettings()
    var gateSettings: [HealthGateSettings] = []
    /// True if the run state is also stored in the cluster.
    var storesStateInCluster = false
    var validator: any WaveValidator = AlwaysAcceptValidator()
    /// The duration of the first step on a machine.
    var stepDuration: Duration = .seconds(3)

    /// - Parameter requests: the resource requests of each pod.
    init(
        seed: UInt64,
        workers: Int,
        apps: Int,
        waveSize: Int = 1,
        asking requests: ResourceAmounts = ResourceAmounts(pods: 1)
    ) {
        let world = SimulatedWorld(seed: seed, workers: workers, apps: apps, asking: requests)
        self.init(world, workers: workers, waveSize: waveSize)
    }

    /// Plans the first `workers` nodes of this world.
    init(_ world: SimulatedWorld, workers: Int, waveSize: Int) {
        externallyCordoned = Set(world.nodes.values.filter(\.unschedulable).map(\.name))
        let planned = Array(world.nodes.keys.sorted().prefix(workers))
        waves = stride(from: 0, to: workers, by: waveSize).map { Array(planned[$0...].prefix(waveSize)) }
        shared = CrashableBackend.SharedSimulationState(world)
        outline = RunStateMachineConfiguration(waves, steps: ["patch", "reboot"])
        outline.steers = true
    }

    /// Converts a range of seconds after the start to a range of instants.
    static func seconds(_ range: ClosedRange<Int>) -> ClosedRange<Instant> {
        (start + .seconds(range.lowerBound))...(start + .seconds(range.upperBound))
    }

    /// Makes both steps undoable.
    mutating func allowUndo() {
        steps[0].undo = "take it back"
        outline.undoableSteps = outline.steps.mapValues { _ in [0, 1] }
    }

    /// Adds a machine that is no Node before the first node, and a step that runs once after the last node.
    mutating func addTasks() {
        func job(_ name: String, _ steps: [PlaybookStep]) -> NodePlaybookSteps {
            change { $0.hosts[name] = SimulatedWorld.SimulatedHost() }
            let target = NodeSSHTarget(node: name, ssh: NodeSSHAddress(host: name, port: 22, user: "root"))
            return NodePlaybookSteps(target: target, steps: steps, variables: [:])
        }
        machineJobs["etcd-1"] = job("etcd-1", steps)
        onceJobs["add-ons"] = job("add-ons", [PlaybookStep(name: "add-ons", run: "upgrade")])
        let machine = NonNodeControlPlaneMachine(name: "etcd-1", address: "etcd-1", role: .etcd)
        outline.tasks = [
            BetweenWavesTask(name: "etcd-1", point: .beforeFirstNode, machine: machine),
            BetweenWavesTask(name: "add-ons", point: .afterLastNode),
        ]
    }

    /// Sets daily maintenance windows, in minutes of the day, and the expected maintenance time per node, in seconds.
    mutating func setWindows(
        daily minutes: Range<Int>...,
        in zone: TimeZoneTable = .utc,
        maintenanceSeconds seconds: Int
    ) {
        let windows = minutes.map {
            MaintenanceWindow(days: Set(0...6), start: $0.lowerBound, end: $0.upperBound, zone: zone)
        }
        outline.windows = MaintenanceWindowSchedule(windows)
        outline.expected = ExpectedDurations(maintenance: .seconds(seconds), round: .seconds(60))
    }

    /// Runs one process until it ends.
    ///
    /// - Parameters:
    ///   - stopTime: when the user presses Ctrl-C.
    ///   - meddling: changes the simulated state each time the clock advances.
    /// - Returns: nil if the process crashed.
    func runProcess(
        dyingAt crashPoint: Int? = nil,
        stoppedAt stopTime: Instant? = nil,
        aborts: Bool = false,
        holder: String = "a",
        takesOver: Bool = false,
        report: @escaping @Sendable (RunProgressUpdate) -> Void = { _ in },
        meddling: (inout SimulatedWorld, Instant) -> Void = { _, _ in }
    ) throws -> RunFinalStatus? {
        let ports = CrashableBackend(self, dyingAt: crashPoint)
        let run = makeExecutor(ports, aborts: aborts, holder: holder, takesOver: takesOver, report: report)
        var pendingStop = stopTime
        let result = stage.run({ try await runCheckingRules(run, on: ports.machine) }) { now in
            if let due = pendingStop, now >= due {
                pendingStop = nil
                run.interrupt()
            }
            change { meddling(&$0, now) }
            return ports.pass(to: now)
        }
        #expect(state.brokenRules == [])
        let outcome = try #require(result, "the run hangs: nothing is left to wait for")
        do { return try outcome.get() } catch is SimulatedCrash { return nil }
    }

    /// Runs one process that must crash at this crash point.
    @discardableResult func crash(
        at crashPoint: Int,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws -> RunSimulation {
        try #require(
            try runProcess(dyingAt: crashPoint) == nil,
            "no death at \(crashPoint)",
            sourceLocation: sourceLocation
        )
        return self
    }

    /// Runs one process that must finish the run. Expects that no journal entry is lost and nothing is done twice.
    @discardableResult func finish(
        _ comment: Comment = "at the end",
        holder: String = "a",
        takesOver: Bool = false,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws -> RunSimulation {
        let acknowledged = events
        #expect(
            try runProcess(holder: holder, takesOver: takesOver) == .finished,
            comment,
            sourceLocation: sourceLocation
        )
        #expect(events.starts(with: acknowledged), comment, sourceLocation: sourceLocation)
        expectDoneOnce(comment, sourceLocation: sourceLocation)
        return self
    }

    func makeExecutor(
        _ ports: CrashableBackend,
        aborts: Bool = false,
        holder: String,
        takesOver: Bool = false,
        report: @escaping @Sendable (RunProgressUpdate) -> Void = { _ in }
    ) -> RunExecutor {
        var hand = RunStartOrResumeRecord(
            user: "ops@a",
            process: 1,
            release: "1",
            plan: "",
            steps: PlaybookStepsForNodeGroup.lists(of: outline.steps)
        )
        hand.changes = changes
        var setup = RunExecutorConfiguration(
            run: .first,
            spec: outline,
            jobs: outline.nodeJobs(steps, after: preparations).merging(machineJobs) { $1 },
            session: hand,
            abortsRun: aborts,
            holder: holder,
            takesOver: takesOver,
            gates: gateSettings,
            unreachableNodes: unreachableNodes
        )
        (setup.onceJobs, setup.nodeCommands) = (Array(onceJobs.values), nodeCommands)
        var checks = RunChecks.ofSimulation()
        checks.gates = gates.map { ObservedGates(gates: $0, backend: ports) }
        (checks.quorum, checks.probePods, checks.connections) = (quorum, probePods, connectionChecks)
        (checks.machines, checks.inPlace, checks.services) = (inspector, inPlaceInspector, observers)
        return RunExecutor(
            setup,
            control: wrapControl(ports),
            shell: wrapShell(ports),
            journal: ports,
            time: stage,
            validator: validator,
            checks: checks,
            store: storesStateInCluster ? ports : nil,
            nodeReplacement: nil,
            deadNodes: nil,
            report: report
        )
    }

    /// Replaces a machine's journal with the run state from the cluster. Returns false if the cluster has none.
    func fetchJournal(to machine: String = CrashableBackend.firstMachine) throws -> Bool {
        guard let story = try sharedRunState?.replayEvents else { return false }
        change { $0.disks[machine] = story.map { JournalLine(at: $0.at, event: $0.event) } }
        return true
    }

    /// Lets time pass between two processes.
    func wait(_ duration: Duration) {
        stage.jump(by: duration)
        change { _ = $0.pass(to: stage.now) }
    }

    /// Sets the machine's clock forward or back.
    func setClock(by duration: Duration) {
        stage.jump(by: duration)
        change { $0.clockError += duration }
    }

    func change(_ body: (inout SimulatedWorld) -> Void) { shared.state.withLock { body(&$0) } }

    var state: SimulatedWorld { shared.state.withLock { $0 } }
    var crashPoints: Int { shared.crashPoints.withLock { $0 } }
    var events: [RunEvent] { state.journal.compactMap(\.event) }
    /// The reasons why waves had to wait.
    var holds: [String] { events.compactMap(\.whyHeld) }
    var cordoned: Set<String> { Set(state.nodes.values.filter(\.unschedulable).map(\.name)) }
    /// The run state that is stored in the cluster.
    var sharedRunState: RunStateStoredInCluster? {
        get throws { try state.stored.map { try RunStateStoredInCluster(text: $0.text) } }
    }

    func moments(of isMeant: (RunEvent) -> Bool) -> [Instant] {
        state.journal.filter { $0.event.map(isMeant) == true }.map(\.at)
    }

    /// Expects that every node was maintained exactly once and no PDB was violated. The run must leave nothing behind,
    /// and must not touch external cordons.
    func expectDoneOnce(_ comment: Comment, sourceLocation: SourceLocation = #_sourceLocation) {
        let state = state
        for name in waves.joined() {
            let done = state.hosts[name]?.done ?? [:]
            let once = Dictionary(uniqueKeysWithValues: (preparations + steps).map { ($0.name, 1) })
            #expect(done == once, "\(comment): \(name)", sourceLocation: sourceLocation)
            #expect(state.hosts[name]?.boot == 2, "\(comment): \(name)", sourceLocation: sourceLocation)
        }
        #expect(cordoned == externallyCordoned, comment, sourceLocation: sourceLocation)
        #expect(
            externallyCordoned.allSatisfy { state.nodes[$0]?.cordonOwner == nil },
            comment,
            sourceLocation: sourceLocation
        )
        #expect(state.marks.isEmpty, comment, sourceLocation: sourceLocation)
        #expect(Set(state.evictions).count == state.evictions.count, comment, sourceLocation: sourceLocation)
        #expect(
            state.budgetViolations.isEmpty,
            "\(comment): \(state.budgetViolations.first ?? "")",
            sourceLocation: sourceLocation
        )
        #expect(state.lease == nil, comment, sourceLocation: sourceLocation)
        #expect(
            state.safetyViolations.isEmpty,
            "\(comment): \(state.safetyViolations.first ?? "")",
            sourceLocation: sourceLocation
        )
    }
}
