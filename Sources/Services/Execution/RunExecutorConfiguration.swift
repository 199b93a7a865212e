import BackendAPI
package import ClusterModel
package import Config
package import NodeAPI
package import Rollout

/// Everything a run needs to know before it begins.
package struct RunExecutorConfiguration: Sendable {
    package var run: RunMetadata
    package var spec: RunStateMachineConfiguration
    package var jobs: [String: NodePlaybookSteps]
    /// The playbook steps that run once instead of on every node, grouped by where they run.
    package var onceJobs: [NodePlaybookSteps] = []
    package var nodeCommands = NodeCommandSettings()
    /// The time after which the Lease expires unless it is renewed.
    package var leaseDuration: Duration
    /// The user and the process that start or resume the run. They are written to the journal in a `sessionStarted` event. If
    /// nil, no such event is written.
    package var session: RunStartOrResumeRecord?
    /// True to abort the run instead of continuing it.
    package var abortsRun: Bool
    /// A failed node whose steps this process undoes, instead of continuing the run.
    package var nodeToUndo: String?
    /// The holder name that this process writes into the Lease. It is unique to this computer and its journal, and
    /// defaults to the run's ID.
    package var holder: String
    /// The run's metadata and plan, as they are stored in the cluster. To save space, the stored plan omits the parts
    /// that can be computed again.
    package var storedRun: RunMetadata
    package var gates: [HealthGateSettings]
    /// True if this process continues a run that another computer was executing.
    package var takesOver: Bool
    /// The nodes that Evenkeel cannot reach or use now, each with the reason. The run skips these nodes.
    package var unreachableNodes: [String: String]
    /// A node that this process has found to be powered off. `proof` describes how the process has found that out.
    package var poweredOffNode: (node: String, proof: String)?
    /// True if the run should regularly find out and show why each node is waiting. False in a simulation.
    package var showsWaitReasons: Bool

    package init(
        run: RunMetadata,
        spec: RunStateMachineConfiguration,
        jobs: [String: NodePlaybookSteps],
        leaseDuration: Duration = .seconds(30),
        session: RunStartOrResumeRecord? = nil,
        abortsRun: Bool = false,
        holder: String? = nil,
        takesOver: Bool = false,
        storedPlan: String? = nil,
        gates: [HealthGateSettings] = [],
        unreachableNodes: [String: String] = [:],
        poweredOffNode: (node: String, proof: String)? = nil,
        showsWaitReasons: Bool = true
    ) {
        self.showsWaitReasons = showsWaitReasons
        self.poweredOffNode = poweredOffNode
        self.unreachableNodes = unreachableNodes
        self.gates = gates
        self.holder = holder ?? run.id
        self.takesOver = takesOver
        storedRun =
            storedPlan.map { plan in
                var stored = run
                stored.plan = plan
                return stored
            } ?? run
        self.session = session
        self.abortsRun = abortsRun
        self.run = run
        self.spec = spec
        self.jobs = jobs
        self.leaseDuration = leaseDuration
    }
}

/// An error that makes the Evenkeel process stop executing a run at once. The process skips the steps of a normal halt.
package enum FatalRunError: Error, Hashable, Sendable {
    /// Another run holds the Lease.
    case leaseHeld(by: String, renewed: Instant?)
    /// Another computer has taken this run over and continued it.
    case takenOver(by: String, at: Instant?)
    /// The local journal is incomplete. The copy of the run's state in the cluster has events that are missing in the
    /// journal.
    case journalTruncated(keptAt: Instant)
    /// The run state that is stored in the cluster cannot be read. A newer Evenkeel release might have continued this
    /// run and written that state.
    case unreadableCopy
    /// This run has lost the Lease, and has stopped at once.
    case leaseLost(to: String)
}

extension FatalRunError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .leaseHeld(let holder, let renewed):
            let when = renewed.map { ", whose Lease was last renewed at \($0)" } ?? ""
            return "the cluster is locked by \(holder)\(when): wait until the holder finishes or the Lease expires"
        case .takenOver(let who, let instant):
            let when = instant.map { " at \($0)" } ?? ""
            return "this run was taken over by \(who)\(when), so the local record is out of date. Nothing was changed. "
                + "To continue any remaining work on this host, run `evenkeel resume --from-cluster`"
        case .journalTruncated(let instant):
            return "the local journal is older than the run state in the cluster (updated at \(instant)): "
                + "journal.sqlite-wal may have been lost, or the run was resumed from a copy of this directory. "
                + "Nothing was changed; continue with `evenkeel resume --from-cluster --state-dir EMPTY-DIRECTORY`"
        case .unreadableCopy:
            return
                "this Evenkeel release cannot read the run state stored in the cluster, so it cannot tell whether "
                + "another host has continued this run. Nothing was changed; switch to the newest release used on "
                + "this cluster"
        case .leaseLost(let holder): return LeaseWriteGuard.lossMessage(to: holder)
        }
    }
}
