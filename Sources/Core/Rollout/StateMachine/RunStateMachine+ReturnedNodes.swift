import ClusterModel
import Planning

/// Watches the nodes that this run has already maintained. If one of them seems broken, the playbook might be the
/// cause. So the run does not start the playbook on further nodes in the meantime.
extension RunStateMachine {
    /// How long an uncordoned node may be NotReady before it counts as failed. A short time is tolerated, because
    /// software on the node might restart the node once more.
    static let notReadyTimeout: Duration = .seconds(60)

    mutating func watchReturned() {
        for node in nodes.keys { trackNotReadyTime(of: node) }
    }

    /// Tracks since when a maintained node has been NotReady. A node that was cordoned from outside this run is
    /// ignored, because a user is probably working on it.
    mutating func trackNotReadyTime(of node: String) {
        guard [.returned, .recovered].contains(nodes[node]?.phase), spec.returnsNodes,
            let liveNode = cluster?.node(node),
            !liveNode.ready, !liveNode.unschedulable || ownsCordon(liveNode)
        else {
            notReadySince[node] = nil
            return
        }
        if notReadySince[node] == nil { notReadySince[node] = now }
    }

    /// Describes a maintained node that seems broken. Nil if there is none.
    var reasonToPauseEvictions: WaitDescription? {
        if let (node, since) = notReadySince.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
            let limit = watchGaps.deadline(for: Self.notReadyTimeout, since: since)
            return WaitDescription("\(node) was back in service, and is not Ready now", since: since, until: limit)
        }
        guard spec.podCheck != nil else { return nil }
        let slow = podStartTracker.probes.filter {
            now >= watchGaps.deadline(for: Self.slowProbeThreshold, since: $0.value.since)
        }.keys
        let suspects = podStartTracker.failedNodes.union(slow).filter { nodes[$0]?.phase == .verifying }
        guard let node = suspects.min(), let progress = nodes[node] else { return nil }
        return WaitDescription(
            "\(node) has to start a pod first",
            since: progress.phaseStartedAt,
            until: verificationDeadline(progress)
        )
    }

    /// The reason why no further node may start its drain or its first playbook step now. Nil if there is none.
    var reasonToPauseNodeStarts: WaitDescription? {
        if let reasonToPauseEvictions { return reasonToPauseEvictions }
        return podStartTracker.firstPods.min { ($0.value.since, $0.key) < ($1.value.since, $1.key) }.map {
            node,
            first in
            WaitDescription(
                "\(first.pod) has to start on \(node) first",
                since: first.since,
                until: deadline(of: first)
            )
        }
    }

    /// While a maintained node looks broken, no new node may start its maintenance. Returns what the run does in the
    /// meantime. Nil if no node looks broken.
    mutating func awaitReturnedNodes(_ cluster: WatchedClusterCache) -> [RunEffect]? {
        let started = firstPodStartEffects(cluster)
        if !started.isEmpty { return started }
        watchFirstPods(cluster)
        guard reasonToPauseNodeStarts != nil else { return nil }
        // While the run waits for a maintenance window, it holds no lock. Users may then make nodes NotReady on
        // purpose. So return before such nodes are marked as failed.
        if let currentWave, !isAdmitted, !hasBegun(currentWave), let waiting = awaitWindow(for: currentWave, cluster) {
            return waiting
        }
        if !isAdmitted { waitingSince = nil }
        let failures = failNotReadyNodes() + firstPodTimeoutFailures()
        guard var currentWave else { return failures }
        currentWave.nodes = nodeCounts().unrecovered
        return failures + uncordonInterruptedDrains(while: []) + work(on: currentWave, cluster)
    }

    /// Fails the uncordoned nodes that have been NotReady for too long.
    private func failNotReadyNodes() -> [RunEffect] {
        notReadySince.sorted { $0.key < $1.key }.map { node, since in
            let due = watchGaps.deadline(for: Self.notReadyTimeout, since: since)
            if now < due { return .wake(at: due) }
            let reason = "was back in service, and has not been Ready for \(DurationFormatter.text(now.since(since)))"
            let message = cluster?.node(node)?.notReadyMessage.map { ": \($0)" } ?? ""
            return .record(.nodeFailed(node: node, phase: .returned, reason: reason + message))
        }
    }
}
