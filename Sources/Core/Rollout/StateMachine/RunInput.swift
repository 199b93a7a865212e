package import ClusterModel
package import PlanModel

/// A fact that the state machine of a run receives.
package enum RunInput: Sendable {
    /// An event that has been written to the journal.
    case recorded(RunEvent)
    /// A check on the live cluster has found that the wave is not safe to start at the moment. `reason` says why.
    case validationFailed(wave: Int, reason: LocalizableMessage? = nil)
    /// A check has found that no node can safely start before its planned wave at the moment.
    case noEarlyStart
    /// The next playbook step starts on the node. From now on, the step might be half done.
    case stepStarted(node: String)
    /// An attempt of the check that this effect makes has not passed.
    case attemptFailed(RunEffect, FailedAttempt)
    /// The baseline needs the probe pods and the connections of these nodes.
    case baselinePlanned(nodes: [String])
    case nodeMeasured(String)
    case probePodCreated(node: String, pod: PodID)
    /// Nothing that pods depend on uses a file that the steps will replace on this node.
    case clearedForInPlace(node: String)
    case witnessStarted(node: String)
    case podsChecked([PodReachability])
    case servicesObserved([ServiceObservation: ServiceObservation.Answer], askedAt: Instant)
    /// The preparation steps of the next task have ended. They might have taken a long time.
    case taskPrepared
    /// No script of the task is known to run any more.
    case scriptEnded(BetweenWavesTask)
    /// This action was given up before it finished, so no result will arrive for it.
    case dropped(RunEffect)
    case observed(Cluster)
    /// The cluster has changed since the last input.
    case clusterChanged(ClusterChange)
    /// The watch is down: changes of the cluster might have been missed since this time.
    case watchLost(since: Instant)
    /// The API server answers slowly. The executor repeats this input while that lasts.
    case serverIsSlow
    case tick
}
