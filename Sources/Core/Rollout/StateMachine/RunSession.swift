import ClusterModel
import PlanModel

/// The state of a run that lives only in this process. A resume or an abort begins with a new one.
///
/// Each part changes its own variables. New state gets a new part.
struct RunSession: Sendable {
    /// What the run as a whole waited for at the last decision.
    var runWait: WaitDescription?
    /// What each node waited for at the last decision.
    var nodeWaits: [String: WaitDescription] = [:]
    var inFlight = UnfinishedRunActions()
    var checks = RepeatedChecks()
    var watchGaps = WatchDisconnectionPeriods()
    var lastKnownReplicas = DesiredReplicaCountEstimator()
    /// The run's nodes that belong to the control plane.
    var liveControlPlaneNodes: Set<String> = []
    /// The started tasks that were found to have no running script.
    var tasksWithoutScript: Set<BetweenWavesTask> = []

    var gates = GateAnswers()
    var waveStart = WaveStart()
    var canary = Canary()
    var earlyStarts = EarlyStarts()
    var firstNode = FirstNode()
    var cordons = CordonTracker()
    var stayingPods = StayingPods()
    var deadlock = DrainDeadlock()
    var recovery = WorkloadRecovery()
    var commands = NodeCommands()
    var surprises = Surprises()
    var inPlace = InPlaceSession()
    var ahead = AheadInstallations()

    /// Gives an action up, so that no result is expected for it.
    mutating func drop(_ effect: RunEffect) {
        inFlight.remove(effect)
        checks.end(effect)
    }
}
