import ClusterModel
import PlanModel
import Rollout
import Support

/// Simulates the commands `run`, `resume`, `abort` and `pause`, and the effects of a run on the nodes.
extension SimulatedMaintenanceEnvironment {
    /// The command line of a process.
    struct ProcessLaunch {
        enum LaunchAction {
            case run(SimulatedMaintenanceEntry, nodes: [String])
            case resume, abort
        }

        var aim: LaunchAction
        var terms: RunStartSettings
        var window: SimulatedMaintenanceWindow?
        var startsNoWave = false
        var isByService = true
    }

    /// - Throws: the error with which the process exits before it starts or resumes the run.
    mutating func launch(_ launch: ProcessLaunch) throws {
        if process != nil { throw UserError("another run is at work") }
        if has(.unreadableSettings) { throw UserError("the settings cannot be read") }
        if has(.apiDown) { throw UserError("the API does not answer") }
        if has(.keyRefused) { throw UserError("the SSH key is refused") }
        if !launch.isByService { pauseRequest = nil }
        if launch.terms.maintenance != nil, let pauseRequest {
            throw UserError("maintenance was paused by \(pauseRequest)")
        }
        var events: [RunEvent] = []
        switch launch.aim {
        case .run(let entry, let nodes):
            if let run, !run.isOver, run.isLocal || !run.rollout.recorded.cordonedNodes.isEmpty {
                throw UserError("\(run.id) is not over")
            }
            run = FakeJournaledRun(id: "run-\(now.milliseconds / 1000)", of: entry, nodes: nodes, traits)
            let updates = pendingUpdates(of: entry.name)
            run?.updates = updates
        case .resume: events = [.resumed]
        case .abort: events = [.aborting(by: "ana")]
        }
        guard var run, !run.isOver else { throw UserError("no run waits") }
        (run.terms, run.window, run.isLocal) = (launch.terms, launch.window, true)
        self.run = run
        var outline = run.outline
        outline.windows = launch.window?.schedule ?? MaintenanceWindowSchedule()
        (outline.isUnattended, outline.onlyFinishesStartedNodes) = (
            launch.terms.maintenance != nil, launch.startsNoWave
        )
        // Journal timestamps never decrease, even if the clock was set back.
        let start = run.events.reduce(wall) { max($0, $1.at) }
        var rollout = RunStateMachine(outline.convertedToRunClock(aheadBy: start.since(wall)))
        for entry in run.events { rollout.apply(entry.event, at: entry.at) }
        let worker = checker.noteStart(for: run.entry, in: launch.window, isByService: launch.isByService)
        process = FakeRunProcess(rollout: rollout, worker: worker, clockOffset: start.since(now))
        var hand = RunStartOrResumeRecord(user: "ana", process: 1, release: "", plan: "", steps: [])
        (hand.conditions, hand.changes) = (launch.terms, PlannedChanges(kinds: [:], updates: run.updates))
        let cluster = Cluster(nodes: Self.nodes.map(node), pods: [], workloads: [], budgets: [])
        feed(([.sessionStarted(by: hand)] + events).map(RunInput.recorded) + [.observed(cluster)])
    }

    mutating func resumeOrAbortManually(aborts: Bool) {
        guard let run, !run.isOver else { return }
        if aborts { abortedRuns[run.entry] = run }
        let launch = ProcessLaunch(
            aim: aborts ? .abort : .resume,
            terms: run.terms,
            window: run.window,
            isByService: false
        )
        do { try self.launch(launch) } catch { write("a person's command fails: \(error)") }
    }

    /// Simulates `evenkeel pause`, which needs the local journal of an unfinished run.
    mutating func pause() {
        guard let run, run.isLocal, !run.isOver else { return }
        pauseRequest = "ana"
        checker.noteStop(isOnlyInFolder: process == nil)
        askToStop(.person)
    }

    mutating func askToStop(_ source: StopRequester) {
        let request = RunEvent.stopRequested(by: pauseRequest == nil ? source : .person, user: pauseRequest)
        feed([.recorded(request), .recorded(.interrupted)])
    }

    mutating func killProcess() {
        guard process != nil else { return }
        write("the run's process is killed")
        (process, changedAt) = (nil, now)
    }

    mutating func haltForUnreachableAPI() {
        feed([.recorded(.halted(reason: "the API does not answer", code: .clusterUnreachable))])
    }

    // MARK: The running process

    private func node(_ name: String) -> Node {
        var node = Node(name: name, allocatable: ResourceAmounts(cpu: 4000, pods: 10))
        if cordoned.contains(name) { (node.unschedulable, node.cordonOwner) = (true, run?.id) }
        return node
    }

    mutating func continueProcess() {
        let ended = process?.pending.filter { $0.end <= now } ?? []
        process?.pending.removeAll { [now] in $0.end <= now }
        feed(ended.flatMap { outcome(of: $0.effect) }.map(RunInput.recorded))
    }

    /// Passes inputs to the state machine, and starts its effects until it has to wait.
    private mutating func feed(_ first: [RunInput]) {
        guard let lead = process?.clockOffset else { return }
        let time = now + lead
        var inputs = first
        repeat {
            for input in inputs {
                process?.rollout.receive(input, at: time)
                guard case .recorded(let event) = input else { continue }
                write("  \(event)".prefix(110).description)
                run?.append(TimestampedRunEvent(at: time, event: event))
                if run?.rollout.conclusion != nil, event.session == nil { return endProcess(after: event) }
            }
            process?.wake = nil
            inputs = (process?.rollout.handle(.tick, at: time) ?? []).flatMap { begin($0, lead: lead) }
        } while !inputs.isEmpty
    }

    private mutating func endProcess(after event: RunEvent) {
        let isByService = process?.worker.isByService == true
        (process, changedAt) = (nil, now)
        if case .halted(_, let code) = event {
            // The run calls its `halted` hook once, without retries.
            if code != .awaitsWindow, !has(.hooksDown) { checker.noteHaltNotice() }
            return
        }
        checker.noteEnd(of: run?.entry ?? "", isAbortByPerson: event == .aborted && !isByService)
        // After a manual abort, the user uncordons the remaining nodes.
        if event == .aborted, !isByService { for node in cordoned { setCordon(of: node, false) } }
    }

    private mutating func setCordon(of node: String, _ isCordoned: Bool) {
        if isCordoned { cordoned.insert(node) } else { cordoned.remove(node) }
        checker.noteCordon(of: node, isCordoned)
    }

    /// - Returns: the inputs that the state machine gets immediately.
    private mutating func begin(_ effect: RunEffect, lead: Duration) -> [RunInput] {
        guard let worker = process?.worker else { return [] }
        var (time, inputs) = (Duration.seconds(2), [RunInput]())
        switch effect {
        case .record(let event), .inquire(let event): return [.recorded(event)]
        case .conclude: return []
        case .wake(let moment):
            let wake = max(moment + (.zero - lead), now + .seconds(1))
            if process?.wake ?? wake >= wake { process?.wake = wake }
            return []
        case .prepare(let name): checker.noteWork(.preparation, on: name, by: worker)
        case .cordon(let name):
            checker.noteWork(.cordon, on: name, by: worker)
            setCordon(of: name, true)
            if traits.isPod, name == service.node { endService(.graceful, for: .seconds(20), asNewPod: true) }
            // The nodes have no pods, so these 20 seconds represent the drain.
            (time, inputs) = (.seconds(20), [.clusterChanged(.node(node(name)))])
        case .uncordon(let name):
            setCordon(of: name, false)
            inputs = [.clusterChanged(.node(node(name)))]
        case .runStep(let name, _, _):
            checker.noteWork(process?.rollout.run.stopReason == nil ? .step : .stepWhileStopping, on: name, by: worker)
            (time, inputs) = (traits.stepTime, [.stepStarted(node: name)])
        default: break
        }
        let end = now + time
        process?.pending.append((end, effect))
        return inputs
    }

    private mutating func outcome(of effect: RunEffect) -> [RunEvent] {
        guard let entry = run?.entry, let worker = process?.worker else { return [] }
        switch effect {
        case .validateWave(let wave):
            return process?.rollout.run.stopReason == nil ? [.waveAdmitted(wave: wave, healthy: [])] : []
        case .validateEarlyStart(let nodes, _):
            return process?.rollout.run.stopReason == nil ? [.startedEarly(node: nodes[0], healthy: [])] : []
        case .checkGate(let gate, let place):
            guard has(.alarm) else { return [.gatePassed(gate: gate, point: place)] }
            checker.noteStop(isOnlyInFolder: false)
            return [.gateFailed(gate: gate, point: place, reason: "an alarm is on")]
        case .prepare(let node):
            if has(.mirrorAway), node == Self.faultyNode {
                return [.nodeFailed(node: node, phase: .pending, reason: "its mirror is away")]
            }
            let isNeeded = !traits.asksNodes || needs[entry]?.contains(node) == true
            return [isNeeded ? .prepared(node: node, steps: []) : .skipped(node: node, because: .notNeeded)]
        case .cordon(let node): return [.cordoned(node: node)]
        case .uncordon(let node): return [.uncordoned(node: node)]
        case .runStep(let node, let step, _):
            let fails = step == 1 && has(.badPatch)
            let report = PlaybookStepResult(name: "step \(step)", outcome: fails ? .failed : .done)
            let end = RunEvent.stepFinished(node: node, step: step, report: report)
            if fails {
                checker.noteStop(isOnlyInFolder: false)
                return [end, .nodeFailed(node: node, phase: .inMaintenance, reason: "the patch is bad")]
            }
            if step == 1 {
                if !has(.stuckPackage) || node != Self.faultyNode { needs[entry]?.remove(node) }
                patched.append(node)
                checker.notePatched(node, by: worker)
            }
            return [end]
        default: preconditionFailure("the simulated run has no use for \(effect)")
        }
    }
}
