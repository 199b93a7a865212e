import ClusterModel

/// The reason why a node cannot be uncordoned yet after its maintenance.
enum UncordonBlocker {
    case gone
    case notReady(message: String?)
    /// The node's status is still the one from before the reboot.
    case noReportSinceReboot
    /// The node is Ready, but DaemonSet pods, devices or volume drivers are missing.
    case missingComponent(String)
    /// The kubelet has the target version, but the node's API server does not.
    case oldServer(Version)
    case oldKubelet(Version?, wanted: Version)
    /// The probe pod, which tests that the node can start pods, has not started. `reason` is nil until the pod's status
    /// was first read.
    case probePod(reason: String?)
    /// Evenkeel cannot start a test pod on the node, so it must rely on the node's Ready condition. But that condition
    /// may be older than the last playbook step. So the run waits long enough for a broken node to turn NotReady. The
    /// associated value is the end of this wait.
    case staleReady(until: Instant)

    /// Describes why the node cannot be uncordoned.
    ///
    /// - Parameter limit: the timeout after which the run gave up; nil while the run still waits.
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
    /// Returns why the node cannot be uncordoned yet. Nil if it can.
    func uncordonBlocker(of node: String, _ cluster: WatchedClusterCache) -> UncordonBlocker? {
        guard let liveNode = cluster.node(node), let progress = nodes[node] else { return .gone }
        if !liveNode.ready { return .notReady(message: liveNode.notReadyMessage) }
        if let boot = progress.boot, !hasReported(liveNode, since: boot) { return .noReportSinceReboot }
        if let missing = requiredReadiness(of: node).missingComponent(on: liveNode, in: cluster) {
            return .missingComponent(missing)
        }
        // Check the node's version, unless the node failed after its uncordon. Such a node has already passed the
        // version check. Its failure has moved it from its own wave to the current wave. The current wave may have a
        // higher target version, which does not apply to this node.
        if let wantedVersion, !progress.hasFailedInService, !cluster.snapshot.satisfies(wantedVersion, on: liveNode) {
            if liveNode.kubeletVersion?.satisfies(wantedVersion) == true { return .oldServer(wantedVersion) }
            return .oldKubelet(liveNode.kubeletVersion, wanted: wantedVersion)
        }
        if needsProbe(progress) { return .probePod(reason: podChecks.probes[node]?.reason) }
        return endOfStaleReady(liveNode, progress).map { .staleReady(until: $0) }
    }

    /// True if the kubelet has reported its status since the reboot. Until then, the cluster shows the node's status
    /// from before the reboot.
    private func hasReported(_ liveNode: Node, since boot: NodeProgress.LastReboot) -> Bool {
        if liveNode.bootID == boot.id { return true }
        // The run detects a report after the reboot by a new boot ID or a new heartbeat. Not every node agent reports
        // these values. If the node has neither, treat it as having reported, because there is nothing to wait for.
        if liveNode.heartbeat == nil { return liveNode.bootID.isEmpty }
        return hasHeartbeat(liveNode, after: boot.at, otherThan: boot.heartbeat)
    }

    /// True if the node has sent a heartbeat after `moment`. The parameter `last` is the newest heartbeat that was
    /// known at `moment`, and the node's heartbeat must be newer. Without this second test, an old heartbeat could look
    /// new if the node's clock is ahead.
    private func hasHeartbeat(_ liveNode: Node, after moment: Instant, otherThan last: Instant?) -> Bool {
        guard let heartbeat = liveNode.heartbeat, last.map({ heartbeat > $0 }) ?? true else { return false }
        return heartbeat + spec.windows.clockOffset > moment
    }

    /// Returns when the run can trust the node's Ready condition again, after the last playbook step.
    ///
    /// A step may have broken the node, while the Node object still says Ready. Waiting for a new status would be slow:
    /// a healthy kubelet writes its status only every five minutes. Instead, the run waits for `notReadyDelay`. A
    /// broken node turns NotReady within that time. So a node that is still Ready afterwards has renewed its Lease
    /// since the step.
    ///
    /// - Returns: nil if the Ready condition is known to be newer than the last step.
    func endOfStaleReady(_ liveNode: Node, _ progress: NodeProgress) -> Instant? {
        guard let check = spec.podCheck, progress.podStartCheck == .awaitsFirstPod, let step = progress.lastStep else {
            return nil
        }
        let isFromReboot = progress.boot.map { $0.orderedAt != nil && $0.id == liveNode.bootID } ?? false
        let isFresh = isFromReboot || hasHeartbeat(liveNode, after: step.at, otherThan: step.heartbeat)
        // Trust a new node status, unless its container runtime version is `Unknown`. A kubelet that has lost its
        // runtime reports that version at once, but reports NotReady only 30 seconds later.
        if isFresh, !liveNode.containerRuntime.hasSuffix("://Unknown") { return nil }
        let end = watchGaps.deadline(for: check.notReadyDelay, since: step.at)
        return now < end ? end : nil
    }
}
