import BackendAPI
package import ClusterModel
package import Config
package import Rollout

/// Everything a run needs to know before it begins.
package struct RunSetup: Sendable {
    package var run: RunRecord
    package var spec: RunSpec
    package var jobs: [String: NodePlaybookJob]
    /// How long a lease lasts that nobody renews.
    package var leaseDuration: Duration
    /// Who takes the run up; nil leaves no entry of it.
    package var session: RunSession?
    /// Gives the campaign up in place of going on with it.
    package var abortsRun: Bool
    /// Who holds the lease: one name for each machine and journal; by default the run's.
    package var holder: String
    /// The record as it is kept in the cluster, its plan without what can be made anew.
    package var storedRun: RunRecord
    package var gates: [GateSettings]
    /// Goes on with a campaign that another machine had.
    package var takesOver: Bool
    /// Nodes on whose machines nothing can be done now, each with the reason: they stay in service, and the others go on.
    package var unreachableNodes: [String: String]
    /// The node whose machine this process has found to be off, and the proof in words.
    package var poweredOffNode: (node: String, proof: String)?
    /// People look on: what nodes wait for is looked at every few seconds. A rehearsal has nobody to tell.
    package var isWatched: Bool

    package init(
        run: RunRecord,
        spec: RunSpec,
        jobs: [String: NodePlaybookJob],
        leaseDuration: Duration = .seconds(30),
        session: RunSession? = nil,
        abortsRun: Bool = false,
        holder: String? = nil,
        takesOver: Bool = false,
        storedPlan: String? = nil,
        gates: [GateSettings] = [],
        unreachableNodes: [String: String] = [:],
        poweredOffNode: (node: String, proof: String)? = nil,
        isWatched: Bool = true
    ) {
        self.isWatched = isWatched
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

/// What is done on one node, and how it is reached.
package struct NodePlaybookJob: Sendable {
    package var target: NodeSSHTarget
    /// Says whether anything is to be done on it; nil where there always is.
    package var needed: String?
    /// The scripts that check the machine before a run begins.
    package var preflight: [PlaybookStep] = []
    /// Done while the node is still in service.
    package var preparations: [PlaybookStep]
    package var steps: [PlaybookStep]
    package var variables: [String: String]
    package var rebootTimeout: Duration

    package init(
        target: NodeSSHTarget,
        needed: String? = nil,
        preparations: [PlaybookStep] = [],
        steps: [PlaybookStep],
        variables: [String: String],
        rebootTimeout: Duration = Playbook.defaultRebootTimeout
    ) {
        self.target = target
        self.needed = needed
        self.preparations = preparations
        self.steps = steps
        self.variables = variables
        self.rebootTimeout = rebootTimeout
    }

    /// Whether the playbook does anything before the node leaves service.
    package var hasPreparation: Bool { needed != nil || !preparations.isEmpty }

    /// Whether anything is done on the machine at all.
    package var hasWork: Bool { hasPreparation || !steps.isEmpty }

    /// What the scripts see in a wave with a version of its own, on the way to the campaign's.
    package func variables(towards version: Version?, from present: Version?) -> [String: String] {
        guard let version else { return variables }
        var own = [PlaybookEnvironment.targetVersionName: "\(version)"]
        if let present { own[PlaybookEnvironment.fromVersionName] = "\(present)" }
        return variables.merging(own) { _, own in own }
    }
}

/// Why a run stopped without coming to an end of its own.
package enum ExecutionError: Error, Hashable, Sendable {
    /// Another run has the cluster.
    case leaseHeld(by: String, renewed: Instant?)
    /// Another machine has gone on with this run.
    case takenOver(by: String, at: Instant?)
    /// The journal lacks what the cluster's copy of the campaign knows.
    case journalTruncated(keptAt: Instant)
    /// A newer release has written the cluster's copy of the campaign: it may have gone on with this run.
    case unreadableCopy
    /// This run lost the cluster to another one, and has stopped at once.
    case leaseLost(to: String)
}

extension ExecutionError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .leaseHeld(let holder, let renewed):
            let when = renewed.map { ", renewed at \($0)" } ?? ""
            return "the cluster is taken by \(holder)\(when): wait until it ends, or until its lease runs out"
        case .takenOver(let who, let instant):
            let when = instant.map { " at \($0)" } ?? ""
            return "this run was taken over by \(who)\(when), and what is recorded here is not its latest state: "
                + "nothing was changed; take it back with `evenkeel resume --from-cluster`"
        case .journalTruncated(let instant):
            return "the record on this machine ends before \(instant), when the cluster was told more of this run: "
                + "was journal.sqlite-wal deleted or not copied, or was the run resumed from a copy of this folder? "
                + "Nothing was changed; "
                + "continue with `evenkeel resume --from-cluster --state-dir EMPTY-FOLDER`"
        case .unreadableCopy:
            return
                "the cluster keeps a copy of a run that this release cannot read, so another machine may have continued "
                + "this run: nothing was changed; use the newest release of Evenkeel that works on this cluster"
        case .leaseLost(let holder): return LeaseFence.lossMessage(to: holder)
        }
    }
}
