import ClusterModel
import Planning

/// The state of a run that lives only in this process. A resume or an abort begins with a new one.
struct RunSession: Sendable {
    /// When this process took the run up. Nil for the first process.
    var resumedAt: Instant?
    /// What the run as a whole waited for at the last decision.
    var runWait: WaitDescription?
    /// What each node waited for at the last decision.
    var nodeWaits: [String: WaitDescription] = [:]
    var inFlight = UnfinishedRunActions()
    /// The checks among `inFlight` that have had an attempt.
    var checks: [RunEffect: RepeatedCheck] = [:]
    var watchGaps = WatchDisconnectionPeriods()
    var openGates: Set<TriggeredHealthGate> = []
    /// The start of the maintenance window that the current wave waits for; nil if it waits for none.
    var awaitedWindowStart: Instant?
    /// When the run began to wait for the current wave to become safe.
    var waitingSince: Instant?
    /// Since when the cluster has been less healthy than before the canary wave.
    var canaryProblemSince: Instant?
    /// The reason why the next wave failed its last validation against the live cluster.
    var validationFailure: LocalizableMessage?
    /// The earliest time to validate the wave again, after a failed validation.
    var nextValidationAt = Instant(milliseconds: 0)
    /// When the run last requested a check that nodes are safe to drain.
    var validationRequestedAt = Instant(milliseconds: 0)
    var validationCooldownEnd = Instant(milliseconds: 0)
    /// The earliest time to check again whether a node can start before its planned wave.
    var nextEarlyStartCheckAt = Instant(milliseconds: 0)
    var earlyStartDelay = RunStateMachine.minEarlyStartDelay
    /// Until this time, the run does not look for nodes to start ahead of their wave. A change in the cluster or the
    /// run ends the pause sooner.
    var earlyStartSearchPausedUntil = Instant(milliseconds: 0)
    /// For each node: the disruption limit, such as a PDB, that kept it from starting before its planned wave.
    var blockingLimits: [String: QuickDrainBlockerCheck.DrainBlocker] = [:]
    /// The earliest time to check again whether the workloads of uncordoned nodes are healthy again.
    var nextRecoveryCheckAt = Instant(milliseconds: 0)
    /// For each node: the workloads that had pods on it, and must still become healthy again.
    var workloadsToRecover: [String: Set<WorkloadID>] = [:]
    /// For each workload with too few healthy pods: when the run first noticed the shortage.
    var shortfallSince: [WorkloadID: Instant] = [:]
    /// When the drains became deadlocked: PDBs block them until a Pending pod starts, but no node has room for that
    /// pod.
    var deadlockedSince: Instant?
    var deadlockUncordons = 0
    /// The estimated replica counts of workloads whose controller objects Evenkeel does not read, such as a CloneSet.
    var lastKnownReplicas = DesiredReplicaCountEstimator()
    /// A cache of how many of the run's nodes are unavailable or finished. Nil if the counts have to be computed again.
    var cachedCounts: NodeProgressCounts?
    /// For each cordoned node: the pods that were scheduled onto it because they tolerate the cordon.
    var returnedPods: [String: PodsRescheduledOntoCordonedNode] = [:]
    /// The time since which each maintained node has been NotReady.
    var notReadySince: [String: Instant] = [:]
    /// The only one of `untestedNodes` that may start its playbook.
    var firstNode: String?
    /// The unfinished nodes of the wave whose changes no node of their kind has tested. Only they wait for `firstNode`.
    var untestedNodes: Set<String> = []
    /// The cordoned nodes whose drain waits until `firstNode` is back.
    var nodesKeepingPods: Set<String> = []
    /// The run's nodes that belong to the control plane.
    var liveControlPlaneNodes: Set<String> = []
    /// For the nodes that were uncordoned last: until when further drains wait for them to become schedulable.
    var reopeningDeadlines: [String: Instant] = [:]
    /// The run has cordoned these nodes, and the cluster watch has confirmed it.
    var confirmedCordons: Set<String> = []
    /// The nodes that the run cordoned before it was resumed or aborted. They are checked in the next snapshot, because
    /// a user might have changed their cordons.
    var uncheckedCordons: Set<String> = []
    /// The half-maintained nodes that lost the run's cordon while the run was stopped. They are skipped next.
    var lostCordons: [String: NodeSkipReason] = [:]
    /// For each draining node: when it last had to wait for `firstNode`. Its timeouts count from then.
    var drainHeldAt: [String: Instant] = [:]
    /// The started tasks that were found to have no running script.
    var tasksWithoutScript: Set<BetweenWavesTask> = []
    /// The probe pods that exist, by node.
    var probePods: [String: PodID] = [:]
    /// The nodes whose `beforeDrain` has failed, each with the reason. Only a resume tries a command again.
    var failedBeforeDrain: [String: LocalizableMessage] = [:]
    var failedAfterReturn: Set<String> = []
    var maintainedPods = MaintainedPodTracker()
    var untouchedPods = UntouchedPodTracker()
    var services = ServiceAnswers()
    /// The workloads and probes whose present excuse is in the journal.
    var excused: Set<String> = []
    /// When connections to pods are next repeated.
    var nextConnectionRound = Instant(milliseconds: 0)
    /// The UIDs of the pods to which a connection was requested since the last round.
    var triedPods: Set<String> = []
    /// For each maintained node: when connections to all its pods were last requested.
    var podsReachedAt: [String: Instant] = [:]
    /// The last outage of another workload or of the API, while a pod on a maintained node was a suspect.
    var otherOutage: (since: Instant, last: Instant, isOpen: Bool)?
    /// True if this process has recorded a baseline.
    var hasBaseline = false
    /// The nodes that the baseline still lacks. Empty until they are chosen.
    var nodesToMeasure: [String] = []
    /// Nil if no node waits for the test of the first node.
    var firstNodeTest: FirstNodeTest?
    /// For each maintained node: the pods that were evicted so that their successors test it.
    var spareMoves: [String: [Pod]] = [:]
    /// The nodes of the canary that have got a pod, or for which none can be spared.
    var canaryNodesWithPods: Set<String> = []
    /// When the canary got its pods. Its time counts from then.
    var canaryFilledAt: Instant?
    var isFillingCanary = false
    /// For each cordoned node: its former pods whose replacements may stay Pending until the uncordon.
    var waitingPods: [String: [Pod]] = [:]
    /// For each node: the kubelet's last heartbeat time, read when its last step or undo script ended.
    var heartbeatsAtStepEnd: [String: Instant] = [:]
    /// For each node: the kubelet's last heartbeat time, read right after its reboot.
    var heartbeatsAtReboot: [String: Instant] = [:]
}
