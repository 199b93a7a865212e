package import BackendAPI
package import ClusterModel
package import Config
package import NodeAPI
package import PlanModel
package import Rollout
package import Support

/// A manual drain of one node, executed as a run with one wave and no playbook steps.
package struct NodeDrain: Sendable {
    package let record: RunMetadata
    /// The input for the run's state machine.
    package let spec: RunStateMachineConfiguration
    private let node: String
    private let plan: Plan
    private let timeout: Duration

    /// Prepares the drain of `node`. `record` must be created from the same plan.
    ///
    /// - Parameters:
    ///   - timeout: for all pods to leave the node and run elsewhere.
    ///   - podTimeout: for one pod to terminate. If nil, only `timeout` applies.
    package init(
        _ node: String,
        _ plan: Plan,
        as record: RunMetadata,
        timeout: Duration,
        podTimeout: Duration?,
        podsAtOnce: Int?
    ) {
        (self.node, self.plan, self.record, self.timeout) = (node, plan, record, timeout)
        var spec = RunStateMachineConfiguration(
            waves: [plan.wave(draining: node)],
            steps: [:],
            defaultBudget: plan.policy.defaultBudget,
            jobs: plan.policy.jobs,
            waivers: plan.policy.waivers,
            returnsNodes: false,
            timeouts: RunTimeouts(drain: timeout, pod: podTimeout, nodeReady: timeout, recover: timeout)
        )
        (spec.awaitsManualUncordon, spec.maxConcurrentEvictions) = (true, podsAtOnce)
        self.spec = spec
    }

    /// Returns the executor that performs the drain. If `wasCordoned` is true, the existing cordon is never removed.
    ///
    /// - Parameter shell: runs only the site's `commands`, for the machine at `target`.
    package func makeExecutor(
        on control: any ClusterMaintenanceAPI,
        journal: any RunJournal,
        time: any WallClock,
        checks: RunChecks,
        wasCordoned: Bool,
        commands: NodeCommandSettings,
        for target: NodeSSHTarget,
        shell: any NodeShell,
        report: @escaping @Sendable (RunProgressUpdate) -> Void
    ) -> RunExecutor {
        let proof = LiveWaveValidator(
            policy: plan.policy,
            planRequest: plan.request,
            run: record.id,
            time: time,
            drainLimit: timeout
        )
        let job = NodePlaybookSteps(target: target, steps: [], variables: [:])
        var setup = RunExecutorConfiguration(run: record, spec: spec, jobs: [node: job])
        setup.nodeCommands = commands
        return RunExecutor(
            setup,
            control: ManualDrainClusterClient(base: control, user: record.startedBy, wasCordoned: wasCordoned),
            shell: shell,
            journal: journal,
            time: time,
            validator: ManualDrainValidator(node: node, proof: proof),
            checks: checks,
            store: nil,
            nodeReplacement: nil,
            deadNodes: nil,
            report: report
        )
    }
}

extension RunMetadata {
    /// Creates the record of a manual drain. `person` is the user, as `USER@HOST`. The `process` ID keeps two drains in
    /// the same second apart.
    package init(
        drainOf node: String,
        _ plan: Plan,
        cluster: String,
        by person: String,
        process: Int,
        at now: Instant
    ) throws {
        let moment = "\(now)".prefix(19).filter { $0.isNumber }
        var plan = plan
        // The plan has no wave if a PDB blocks the drain. Add one, because the run's history lists only nodes that are
        // in a wave.
        if plan.waves.isEmpty { plan.waves = [plan.wave(draining: node)] }
        self.init(
            id: "drain-\(node)-\(moment)-\(process)",
            startedAt: now,
            startedBy: person,
            cluster: cluster,
            plan: try plan.text()
        )
    }
}

extension Plan {
    /// Returns the wave that drains `node`. A manual drain has only this one wave.
    fileprivate func wave(draining node: String) -> Wave {
        Wave(number: 1, rounds: waves.first?.rounds ?? 1, nodes: [node], moves: [])
    }
}
