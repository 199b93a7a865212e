import ClusterModel
import Rollout
import Testing

/// Tests the guards that nodes and tasks share: the Lease, and the scripts of earlier processes.
struct RunGuardTests {
    @Test func `many nodes in maintenance share one renewal of the Lease`() throws {
        var run = RunSimulation(seed: 1, workers: 40, apps: 2, waveSize: 20)
        run.stepDuration = .seconds(7)
        run.change { $0.faults.leaseLatency = .milliseconds(200) }
        try run.finish()
    }

    @Test func `a node whose Lease is refused between two steps gets the second step after a resume`() throws {
        var run = RunSimulation(seed: 1, workers: 1, apps: 1)
        run.stepDuration = .seconds(600)
        run.outline.undoesFailures = true
        run.allowUndo()
        run.change { $0.links["a"] = ConnectionFaults(refusesLease: RunSimulation.seconds(400...4000)) }
        #expect(try run.runProcess()?.whyHalted?.contains("403") == true)
        #expect(RunView(run.outline, after: run.events).nodes["n001"]?.failure?.phase == .inMaintenance)
        run.change { $0.links = [:] }
        try run.finish()
    }

    /// Returns a run that has crashed in its first task, whose script runs for 100 more seconds.
    private func crashedInTask(then events: RunEvent...) -> RunSimulation {
        var run = RunSimulation(seed: 1, workers: 1, apps: 1)
        run.addTasks()
        let past = [RunEvent.taskStarted(task: run.outline.tasks[0])] + events
        run.change { state in
            state.journal = past.map { JournalLine(at: RunSimulation.start, event: $0) }
            state.faults.earlierScriptEnd = RunSimulation.start + .seconds(100)
        }
        return run
    }

    @Test func `an abort waits for the script of a task`() throws {
        let run = crashedInTask()
        #expect(try run.runProcess(aborts: true) == .aborted)
        #expect(run.moments { $0 == .aborted }.map(RunSimulation.seconds(100...105).contains) == [true])
    }

    @Test func `an abort halts if the script outlasts its timeout`() throws {
        let run = crashedInTask()
        run.change { $0.faults.earlierScriptEnd = RunSimulation.start + .seconds(86_400) }
        #expect(
            try run.runProcess(aborts: true)?.whyHalted
                == "etcd-1: the step's script is still running on the machine (process 7)"
        )
    }

    @Test func `a resumed run ends the script of a skipped task`() throws {
        let run = try crashedInTask(then: .skipRequested(node: "etcd-1", by: "ops")).finish()
        #expect(run.state.faults.earlierScriptEnd == nil)
    }
}
