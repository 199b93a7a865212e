package import ClusterModel
package import Config
import NodeAPI
package import PlanModel
package import Planning
package import Rollout

extension RunStateMachineConfiguration {
    /// Creates the input of the run's state machine from a plan and its settings. Uses the upper bound of each duration
    /// estimate, as the plan does for maintenance windows.
    package init(
        _ plan: Plan,
        _ jobs: PlaybookStepsByNode,
        _ rules: RunExecutionSettings,
        _ timeouts: TimeoutSettings,
        expecting times: WaveDurationEstimates
    ) {
        let all = jobs.byNode.filter { job in !plan.request.machines.contains { $0.name == job.key } }
        self.init(
            waves: plan.waves,
            steps: all.mapValues { $0.steps.map(\.name) },
            nodesToPrepare: Set(all.filter { $0.value.hasPreparation }.keys),
            leader: jobs.leader,
            undoableSteps: all.mapValues { job in Set(job.steps.indices.filter { job.steps[$0].isUndoable }) },
            targetVersion: plan.request.targetVersion,
            defaultBudget: plan.policy.defaultBudget,
            soak: plan.policy.canary?.soak ?? .zero,
            jobs: plan.policy.jobs,
            waivers: plan.policy.waivers,
            returnsNodes: plan.request.returnsNodes,
            replacementNode: plan.request.replacementNode,
            deletesNodes: plan.request.deletesNode,
            steers: plan.policy.steering,
            rebalances: plan.policy.rebalance,
            pace: rules.pace,
            maxOut: plan.policy.maxOut,
            drainAhead: rules.drainAhead,
            lastWave: rules.lastWave,
            maxFailures: rules.maxFailures,
            undoesFailures: rules.undoesFailures,
            haltsOnDrift: rules.haltsOnDrift,
            gates: rules.gates,
            windows: rules.windows,
            onWindowClose: rules.onWindowClose,
            expected: ExpectedDurations(times),
            timeouts: RunTimeouts(timeouts)
        )
        (tasks, controlPlaneNodes) = (plan.tasks, plan.controlPlaneNodes)
        controlPlaneBesideWorkers = plan.policy.controlPlaneBesideWorkers
        maxConcurrentEvictions = rules.maxConcurrentEvictions
        (isUnattended, onlyFinishesStartedNodes) = (rules.startSettings.maintenance != nil, rules.startsNoWave)
        (startsWithOneNode, reopeningTimeout) = (true, .seconds(2))
        // A search looks at all waiting nodes, so a large run searches less often.
        earlyStartInterval = min(earlyStartInterval, .milliseconds(20 * max(10, all.count)))
    }
}

extension Plan {
    /// How much time a run of this plan wants to have left in a window before it starts its first wave.
    package func timeForFirstWave(
        in cluster: Cluster,
        _ timeouts: TimeoutSettings,
        expecting times: WaveDurationEstimates
    ) -> Duration? {
        var spec = RunStateMachineConfiguration(
            waves: waves,
            steps: [:],
            jobs: policy.jobs,
            expected: ExpectedDurations(times),
            timeouts: RunTimeouts(timeouts)
        )
        spec.startsWithOneNode = true
        spec.testGroups = TestGroups(PlannedChanges(of: self, in: cluster), nodes: nodes)
        return WindowWaits.timeForCurrentWave(in: cluster, RunView(spec))
    }
}

extension ExpectedDurations {
    /// Takes the expected durations of a run from the plan's estimates. Each estimate is a range, and the upper bound
    /// is used.
    package init(_ times: WaveDurationEstimates) {
        let recovery = times.recovery.high
        self.init(
            maintenance: .seconds(times.maintenance.high + recovery),
            round: .seconds(times.round.high),
            maintenanceByNode: times.maintenanceByNode.mapValues { .seconds($0.high + recovery) }
        )
    }
}

extension RunTimeouts {
    fileprivate init(_ timeouts: TimeoutSettings) {
        self.init(
            drain: timeouts.drain,
            pod: timeouts.pod,
            nodeReady: timeouts.nodeReady,
            recover: timeouts.recover
        )
    }
}
