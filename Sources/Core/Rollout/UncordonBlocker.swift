import ClusterModel

/// What a node lacks before it may go back to service.
enum UncordonBlocker {
    case gone
    case notReady(message: String?)
    /// The cluster shows what the kubelet said before the reboot.
    case noReportSinceReboot
    /// Ready, but without its agents, devices or drivers.
    case missingComponent(String)
    /// Only the node's API server is still at the old version.
    case oldServer(Version)
    case oldKubelet(Version?, wanted: Version)
    /// The probe pod has not started; the reason is nil before its first status was read.
    case probePod(reason: String?)
    /// There is no probe pod, and the Ready condition may be from before the last step. It counts from this moment on.
    case staleReady(until: Instant)

    /// - Parameter limit: how long the run has waited before it gave up; nil while it waits.
    func text(after limit: Duration? = nil) -> String {
        let time = limit.map { DurationFormatter.text($0) }
        switch self {
        case .gone: return "the node is no longer in the cluster"
        case .notReady(let message):
            return (time.map { "not Ready \($0) after its service" } ?? "not Ready yet")
                + (message.map { ": \($0)" } ?? "")
        case .probePod(let reason):
            return (time.map { "no pod has started there \($0) after its service" } ?? "no pod has started there yet")
                + (reason.map { ": \($0)" } ?? "")
        case .staleReady: return "it has to stay Ready for a while after its last step"
        case .noReportSinceReboot:
            return "its kubelet has not reported since the reboot" + (time.map { ", \($0) ago" } ?? "")
        case .missingComponent(let missing):
            return "Ready, but not fit for work \(time.map { "\($0) after its service" } ?? "yet"): \(missing)"
        case .oldServer(let wanted):
            return "its kubelet is at \(wanted), but its API server still runs an older version"
        case .oldKubelet(let version, let wanted):
            return "still reports kubelet \(version?.description ?? "unknown"), not \(wanted)"
        }
    }
}

extension RunStateMachine {
    /// Nil where the node may go back.
    func uncordonBlocker(of node: String, _ cluster: LiveCluster) -> UncordonBlocker? {
        guard let liveNode = cluster.node(node), let progress = nodes[node] else { return .gone }
        if !liveNode.ready { return .notReady(message: liveNode.notReadyMessage) }
        if let boot = progress.boot, !hasReported(liveNode, since: boot) { return .noReportSinceReboot }
        if let missing = requiredReadiness(of: node).missingComponent(on: liveNode, in: cluster) {
            return .missingComponent(missing)
        }
        // A node that failed in service had its version, and may have moved to a wave of the next minor.
        if let wantedVersion, !progress.hasFailedInService, !cluster.snapshot.satisfies(wantedVersion, on: liveNode) {
            if liveNode.kubeletVersion?.satisfies(wantedVersion) == true { return .oldServer(wantedVersion) }
            return .oldKubelet(liveNode.kubeletVersion, wanted: wantedVersion)
        }
        if needsProbe(progress) { return .probePod(reason: podChecks.probes[node]?.reason) }
        return endOfStaleReady(liveNode, progress).map { .staleReady(until: $0) }
    }

    /// Until the kubelet reports after a reboot, the cluster shows the status from before it.
    private func hasReported(_ liveNode: Node, since boot: NodeProgress.RebootRecord) -> Bool {
        if liveNode.bootID == boot.id { return true }
        // Not every agent tells the boot id.
        if liveNode.heartbeat == nil { return liveNode.bootID.isEmpty }
        return hasHeartbeat(liveNode, after: boot.at, otherThan: boot.heartbeat)
    }

    /// The heartbeat must also have changed, because the node's clock may be ahead of ours.
    private func hasHeartbeat(_ liveNode: Node, after moment: Instant, otherThan last: Instant?) -> Bool {
        guard let heartbeat = liveNode.heartbeat, last.map({ heartbeat > $0 }) ?? true else { return false }
        return heartbeat + spec.windows.clockOffset > moment
    }

    /// A healthy kubelet writes its status only every five minutes. But a node that is still Ready after the
    /// orchestrator's delay has renewed its Lease since the last step.
    ///
    /// - Returns: nil if the Ready condition is known to be newer than the last step.
    func endOfStaleReady(_ liveNode: Node, _ progress: NodeProgress) -> Instant? {
        guard let check = spec.podCheck, progress.podStartCheck == .awaitsFirstPod, let step = progress.lastStep else {
            return nil
        }
        let isFromReboot = progress.boot.map { $0.orderedAt != nil && $0.id == liveNode.bootID } ?? false
        let isFresh = isFromReboot || hasHeartbeat(liveNode, after: step.at, otherThan: step.heartbeat)
        // A kubelet that has lost its runtime reports this version at once, but NotReady only 30 seconds later.
        if isFresh, !liveNode.containerRuntime.hasSuffix("://Unknown") { return nil }
        let end = watchGaps.deadline(for: check.notReadyDelay, since: step.at)
        return now < end ? end : nil
    }
}
