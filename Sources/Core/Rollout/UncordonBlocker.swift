import ClusterModel

/// What a node lacks before it may go back to service.
enum UncordonBlocker {
    case gone
    case notReady(message: String?)
    /// The cluster shows what the kubelet said before the reboot.
    case silent
    /// Ready, but without its agents, devices or drivers.
    case unfit(String)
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
        case .silent: return "its kubelet has not reported since the reboot" + (time.map { ", \($0) ago" } ?? "")
        case .unfit(let lack):
            return "Ready, but not fit for work \(time.map { "\($0) after its service" } ?? "yet"): \(lack)"
        case .oldServer(let wanted):
            return "its kubelet is at \(wanted), but its API server still runs an older version"
        case .oldKubelet(let version, let wanted):
            return "still reports kubelet \(version?.description ?? "unknown"), not \(wanted)"
        }
    }
}

extension RunStateMachine {
    /// Nil where the node may go back.
    func returnGap(of node: String, _ view: LiveCluster) -> UncordonBlocker? {
        guard let seen = view.node(node), let progress = nodes[node] else { return .gone }
        if !seen.ready { return .notReady(message: seen.notReadyMessage) }
        if let boot = progress.boot, !hasReported(seen, since: boot) { return .silent }
        if let lack = fitness(of: node).lack(on: seen, in: view) { return .unfit(lack) }
        // A node that failed in service had its version, and may have moved to a wave of the next minor.
        if let wantedVersion, !progress.hasFailedInService, !view.picture.satisfies(wantedVersion, on: seen) {
            if seen.kubeletVersion?.satisfies(wantedVersion) == true { return .oldServer(wantedVersion) }
            return .oldKubelet(seen.kubeletVersion, wanted: wantedVersion)
        }
        if needsProbe(progress) { return .probePod(reason: podChecks.probes[node]?.reason) }
        return endOfStaleReady(seen, progress).map { .staleReady(until: $0) }
    }

    /// Until the kubelet reports after a reboot, the cluster shows the status from before it.
    private func hasReported(_ seen: Node, since boot: NodeProgress.RebootRecord) -> Bool {
        if seen.bootID == boot.id { return true }
        // Not every agent tells the boot id.
        if seen.heartbeat == nil { return seen.bootID.isEmpty }
        return hasHeartbeat(seen, after: boot.at, otherThan: boot.heartbeat)
    }

    /// The heartbeat must also have changed, because the node's clock may be ahead of ours.
    private func hasHeartbeat(_ seen: Node, after moment: Instant, otherThan last: Instant?) -> Bool {
        guard let heartbeat = seen.heartbeat, last.map({ heartbeat > $0 }) ?? true else { return false }
        return heartbeat + outline.windows.lead > moment
    }

    /// A healthy kubelet writes its status only every five minutes. But a node that is still Ready after the
    /// orchestrator's delay has renewed its Lease since the last step.
    ///
    /// - Returns: nil if the Ready condition is known to be newer than the last step.
    func endOfStaleReady(_ seen: Node, _ progress: NodeProgress) -> Instant? {
        guard let check = outline.podCheck, progress.podProof == .awaitsFirstPod, let step = progress.lastStep else {
            return nil
        }
        let isFromReboot = progress.boot.map { $0.orderedAt != nil && $0.id == seen.bootID } ?? false
        let isFresh = isFromReboot || hasHeartbeat(seen, after: step.at, otherThan: step.heartbeat)
        // A kubelet that has lost its runtime reports this version at once, but NotReady only 30 seconds later.
        if isFresh, !seen.containerRuntime.hasSuffix("://Unknown") { return nil }
        let end = gaps.end(of: check.notReadyDelay, since: step.at)
        return now < end ? end : nil
    }
}
