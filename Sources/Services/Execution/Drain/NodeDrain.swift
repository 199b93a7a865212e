package import BackendAPI
package import ClusterModel
import Config
package import Planning
package import Rollout
package import Support

/// One node's drain as a run of its own: a wave of one node, without any service.
package struct NodeDrain: Sendable {
    package let record: RunRecord
    /// What the rollout is told of it.
    package let spec: RunSpec
    private let node: String
    private let plan: Plan
    private let timeout: Duration

    /// - Parameters:
    ///   - record: made by ``Ports/RunRecord/init(drainOf:_:cluster:by:process:at:)`` of the same plan.
    ///   - limit: for all of its pods to leave and to run elsewhere.
    ///   - podLimit: for one pod to end; nil for as long as all of them may take.
    package init(_ node: String, _ plan: Plan, as record: RunRecord, timeout: Duration, podLimit: Duration?) {
        (self.node, self.plan, self.record, self.timeout) = (node, plan, record, timeout)
        spec = RunSpec(
            waves: [plan.wave(emptying: node)],
            steps: [:],
            defaultBudget: plan.policy.defaultBudget,
            jobs: plan.policy.jobs,
            waivers: plan.policy.waivers,
            returnsNodes: false,
            timeouts: RunTimeouts(drain: timeout, pod: podLimit, nodeReady: timeout, recover: timeout)
        )
    }

    /// - Parameter wasCordoned: the node was found cordoned, and stays so.
    package func run(
        on control: any ClusterMaintenanceAPI,
        journal: any RunJournal,
        time: any WallClock,
        wasCordoned: Bool,
        report: @escaping @Sendable (RunUpdate) -> Void
    ) -> RunExecutor {
        let proof = LiveWaveValidator(
            policy: plan.policy,
            planRequest: plan.request,
            run: record.id,
            time: time,
            drainLimit: timeout
        )
        return RunExecutor(
            RunSetup(run: record, spec: spec, jobs: [:]),
            control: ManualDrainClusterClient(
                base: control,
                node: node,
                user: record.startedBy,
                wasCordoned: wasCordoned
            ),
            shell: NoOpNodeShell(),
            journal: journal,
            time: time,
            validator: ManualDrainValidator(node: node, proof: proof),
            report: report
        )
    }
}

extension RunRecord {
    /// A drain by hand, of a name that no other has.
    ///
    /// - Parameters:
    ///   - cluster: the name that it is recorded under.
    ///   - person: USER@HOST, whose cordon it is.
    ///   - process: the program's, so that two drains of one second differ.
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
        // The planner has no wave for a node whose drain must wait for a budget first; its history is found by the wave.
        if plan.waves.isEmpty { plan.waves = [plan.wave(emptying: node)] }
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
    /// The only wave of a drain.
    fileprivate func wave(emptying node: String) -> Wave {
        Wave(number: 1, rounds: waves.first?.rounds ?? 1, nodes: [node], moves: [])
    }
}

/// Nothing is done on the machine itself.
private struct NoOpNodeShell: NodeShell {
    func checkNeeded(script: String, on node: NodeSSHTarget, variables: [String: String]) async throws -> StepReport {
        StepReport(name: "needed", outcome: .done)
    }

    func checkConnection(_ node: NodeSSHTarget) async throws {}

    func perform(
        _ step: PlaybookStep,
        on node: NodeSSHTarget,
        variables: [String: String],
        rebootTimeout: Duration,
        rebootedFrom: String?,
        pass: StepGuard
    ) async throws -> StepReport {
        throw UserError("\(node.node): a drain has no steps")
    }
}
