import ClusterModel
import Planning

/// The reason why a node is not fit for service after its steps, or after their undo.
enum UncordonBlocker {
    case gone
    case notReady(message: String?)
    /// The node's status is still the one from before the reboot.
    case noReportSinceReboot
    /// The node is Ready, but DaemonSet pods, devices or volume drivers are missing.
    case missingComponent(LocalizableMessage)
    /// The kubelet has the target version, but the node's API server does not.
    case outdatedAPIServer(Version)
    case oldKubelet(Version?, wanted: Version)
    /// The probe pod, which tests that the node can start pods, has not started. `reason` is nil until the pod's status
    /// was first read.
    case probePodNotStarted(reason: LocalizableMessage?)
    /// The probe pod has started, and lacks a connection that it had before the maintenance.
    case lostConnection(LocalizableMessage)
    case connectionsNotTried(LocalizableMessage)
    /// The Ready condition might be older than the last playbook step, and no test pod can start. So the run waits long
    /// enough for a broken node to turn NotReady.
    case staleReady(until: Instant)
    /// The machine has not passed the comparison with its earlier state.
    case machineNotCompared
    case servicesNotAsked
    /// One of the user's probes has not worked since the last step.
    case serviceFails(LocalizableMessage, until: Instant)

    /// Describes why the node cannot be uncordoned.
    ///
    /// - Parameter limit: the timeout after which the run gave up; nil while the run still waits.
    func text(after limit: Duration? = nil) -> LocalizableMessage {
        let time = limit.map { DurationFormatter.text($0) }
        switch self {
        case .gone: return "the node is no longer in the cluster"
        case .notReady(let message):
            let text: LocalizableMessage = time.map { "not Ready \($0) after its steps" } ?? "not Ready yet"
            return text.with(detail: message)
        case .probePodNotStarted(let reason):
            let text: LocalizableMessage =
                time.map { "no pod has started there \($0) after its steps" } ?? "no pod has started there yet"
            return text.with(detail: reason)
        case .lostConnection(let reason): return reason
        case .connectionsNotTried(let reason): return reason
        case .staleReady: return "it has to stay Ready for a while after its last step"
        case .machineNotCompared: return "its machine is compared with its earlier state"
        case .servicesNotAsked: return "the probes and the load balancer are asked"
        case .serviceFails(let reason, _): return reason
        case .noReportSinceReboot:
            return time.map { "its kubelet has not reported since the reboot, \($0) ago" }
                ?? "its kubelet has not reported since the reboot"
        case .missingComponent(let missing):
            return time.map { "Ready, but not fit for work \($0) after its steps: \(missing)" }
                ?? "Ready, but not fit for work yet: \(missing)"
        case .outdatedAPIServer(let wanted):
            return "its kubelet is at \(wanted), but its API server still runs an older version"
        case .oldKubelet(let version, let wanted):
            return "still reports kubelet \(version?.description ?? "unknown"), not \(wanted)"
        }
    }
}

extension RunStateMachine {
    /// How long something that worked before may fail, before it counts as lost. A network needs some seconds to learn
    /// its routes, and a balancer to check its servers.
    var lossTimeout: Duration { min(.seconds(45), spec.timeouts.nodeReady) }

    /// Returns why the node is not fit for service. Nil if it is. Success, undo, abort, the test of the first node and the
    /// canary all ask here.
    func uncordonBlocker(of node: String, _ cluster: WatchedClusterCache) -> UncordonBlocker? {
        guard let liveNode = cluster.node(node), let progress = nodes[node] else { return .gone }
        if !liveNode.ready { return .notReady(message: liveNode.notReadyMessage) }
        if let boot = progress.lastReboot, !hasReported(liveNode, since: boot) { return .noReportSinceReboot }
        var required = requiredReadiness(of: node)
        // On a node in service, `waitForFailingPod` judges the DaemonSets, because a rollout can replace their pods.
        if progress.hasReturned { required.agents = [] }
        if let missing = required.missingComponent(on: liveNode, holding: nodesHeld(by: node), in: cluster) {
            return .missingComponent(missing)
        }
        if progress.hasReturned { return nil }
        // A node that failed after its uncordon has moved to the current wave, which might want a higher version. A node
        // that goes back unchanged keeps its old version.
        let needsVersion = !progress.hasFailedInService && (isVerifying(node) || !progress.isUntouched)
        if let wantedVersion, needsVersion, !cluster.snapshot.satisfies(wantedVersion, on: liveNode) {
            if liveNode.kubeletVersion?.satisfies(wantedVersion) == true { return .outdatedAPIServer(wantedVersion) }
            return .oldKubelet(liveNode.kubeletVersion, wanted: wantedVersion)
        }
        if needsProbe(progress) { return probeBlocker(of: node) }
        if let end = endOfStaleReady(liveNode, progress) { return .staleReady(until: end) }
        // The machine's comparison comes last, because it makes a new kernel the default.
        return serviceBlocker(of: progress) ?? (recorded.machinesToCompare.contains(node) ? .machineNotCompared : nil)
    }

    /// True if the node is checked at the normal end of its maintenance, and not after an undo or in an abort.
    func isVerifying(_ node: String) -> Bool { nodes[node]?.phase == .verifying && !isAborting }

    /// True while the run needs to know whether the cordoned node is fit.
    func wantsChecks(on node: String) -> Bool {
        guard let progress = nodes[node], progress.isCordoned else { return false }
        if isAborting { return progress.remark == nil }
        if recorded.stopsAfterCurrentStep || progress.skippedBy != nil { return false }
        return progress.phase == .verifying
            || progress.phase == .failed && progress.isUntouched && progress.remark == nil
    }

    /// The event that gives up waiting for the node to become fit.
    func unfitEvent(for node: String, _ reason: LocalizableMessage) -> RunEvent {
        isVerifying(node)
            ? .nodeFailed(node: node, phase: .verifying, reason: reason) : .leftCordoned(node: node, reason: reason)
    }

    /// What must be ready again after the node's maintenance, such as DaemonSet pods. Startup taints such as
    /// `node.cilium.io/agent-not-ready` must always be gone too.
    func requiredReadiness(of node: String) -> NodeReadiness { nodes[node]?.readiness ?? NodeReadiness() }

    /// The kubelet version that the nodes of the current wave must have after their maintenance.
    var wantedVersion: Version? { currentWave?.version ?? spec.targetVersion }

    /// The attempts of the node's probe pod. Nil for a pod that was created before the other checks had passed.
    func probePodCheck(on node: String) -> RepeatedCheck? {
        session.checks[.runProbePod(node: node)].flatMap { $0.last.kind == .early ? nil : $0 }
    }

    private func probeBlocker(of node: String) -> UncordonBlocker {
        switch probePodCheck(on: node)?.last {
        case let last? where last.kind == .loss: .lostConnection(last.reason)
        case let last? where last.kind == .noData: .connectionsNotTried(last.reason)
        case let last: .probePodNotStarted(reason: last?.reason)
        }
    }

    func verificationDeadline(_ progress: NodeProgress) -> Instant {
        session.watchGaps.deadline(for: spec.timeouts.nodeReady, since: progress.phaseStartedAt)
    }

    /// True if the kubelet has reported its status since the reboot. Until then, the cluster shows the node's status
    /// from before the reboot.
    private func hasReported(_ liveNode: Node, since boot: NodeProgress.LastReboot) -> Bool {
        if liveNode.bootID == boot.bootID { return true }
        // Some node agents report neither a heartbeat nor a boot ID. Then there is nothing to wait for, so return true.
        if liveNode.heartbeat == nil { return liveNode.bootID.isEmpty }
        return hasHeartbeat(liveNode, after: boot.at, newerThan: session.heartbeatsAtReboot[liveNode.name])
    }

    /// True if the node has sent a heartbeat after `moment`.
    ///
    /// If the node's clock is ahead, an old heartbeat can look new. So the heartbeat must also be newer than `last`.
    private func hasHeartbeat(_ liveNode: Node, after moment: Instant, newerThan last: Instant?) -> Bool {
        guard let heartbeat = liveNode.heartbeat, last.map({ heartbeat > $0 }) ?? true else { return false }
        return heartbeat + spec.windows.clockOffset > moment
    }

    /// Right after the last playbook step, the node's Ready condition might be outdated. Returns the time when it is
    /// reliable again. Nil if it is reliable now.
    ///
    /// A broken node turns NotReady within `notReadyDelay`. Waiting for a new status takes longer: a healthy kubelet
    /// writes one every five minutes.
    private func endOfStaleReady(_ liveNode: Node, _ progress: NodeProgress) -> Instant? {
        guard let check = spec.podCheck, progress.podStartCheck == .awaitsFirstPod, let stepEnd = progress.lastStepEnd
        else {
            return nil
        }
        let isFromReboot = progress.lastReboot.map { $0.requestedAt != nil && $0.bootID == liveNode.bootID } ?? false
        let isFresh =
            isFromReboot
            || hasHeartbeat(liveNode, after: stepEnd, newerThan: session.heartbeatsAtStepEnd[liveNode.name])
        // Trust a new node status, unless its container runtime version is `Unknown`. A kubelet that has lost its
        // runtime reports that version at once, but reports NotReady only 30 seconds later.
        if isFresh, !liveNode.containerRuntime.hasSuffix("://Unknown") { return nil }
        let end = session.watchGaps.deadline(for: check.notReadyDelay, since: stepEnd)
        return now < end ? end : nil
    }
}
