import ClusterModel
import Planning

/// Watches the nodes that this run has maintained. While one of them may be broken, no other node gets the same steps.
extension RunStateMachine {
    /// How long a returned node may be NotReady before it fails. Its agents may restart it once more.
    static let notReadyTimeout: Duration = .seconds(60)

    mutating func watchReturned() {
        for node in nodes.keys { watchReturned(node) }
    }

    /// A node that a person has cordoned since is that person's work, and does not stop the run.
    mutating func watchReturned(_ node: String) {
        guard [.returned, .recovered].contains(nodes[node]?.phase), spec.returnsNodes,
            let liveNode = cluster?.node(node),
            !liveNode.ready, !liveNode.unschedulable || ownsCordon(liveNode)
        else {
            notReadySince[node] = nil
            return
        }
        if notReadySince[node] == nil { notReadySince[node] = now }
    }

    /// Why no pod may be evicted now; nil if no maintained node shows signs of damage.
    var evictionBlock: WaitDescription? {
        if let (node, since) = notReadySince.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
            let limit = watchGaps.deadline(for: Self.notReadyTimeout, since: since)
            return WaitDescription("\(node) was back in service, and is not Ready now", since: since, until: limit)
        }
        guard spec.podCheck != nil else { return nil }
        let slow = podChecks.probes.filter {
            now >= watchGaps.deadline(for: Self.slowProbeThreshold, since: $0.value.since)
        }.keys
        let suspects = podChecks.failedNodes.union(slow).filter { nodes[$0]?.phase == .verifying }
        guard let node = suspects.min(), let progress = nodes[node] else { return nil }
        return WaitDescription(
            "\(node) has to start a pod first",
            since: progress.since,
            until: verificationDeadline(progress)
        )
    }

    /// Why no node may be admitted or get its first step now; nil if nothing speaks against it.
    var startBlock: WaitDescription? {
        if let evictionBlock { return evictionBlock }
        return podChecks.firstPods.min { ($0.value.since, $0.key) < ($1.value.since, $1.key) }.map { node, first in
            WaitDescription(
                "\(first.pod) has to start on \(node) first",
                since: first.since,
                until: deadline(of: first)
            )
        }
    }

    /// What to do while a maintained node may be broken; nil if the run may go on as planned.
    mutating func awaitReturnedNodes(_ cluster: LiveCluster) -> [RunEffect]? {
        let started = startedFirstPods(cluster)
        if !started.isEmpty { return started }
        watchFirstPods(cluster)
        guard startBlock != nil else { return nil }
        // Between two maintenance windows the run does not hold the Lease, and people may work on the nodes.
        if let wave, !isAdmitted, !hasBegun(wave), let waiting = awaitWindow(for: wave, cluster) { return waiting }
        if !isAdmitted { waitingSince = nil }
        let failures = failNotReadyNodes() + overdueFirstPods()
        guard var wave else { return failures }
        wave.nodes = nodeCounts().unrecovered
        return failures + uncordonUnprovenNodes(while: []) + work(on: wave, cluster)
    }

    /// Fails the returned nodes that have been NotReady for too long.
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
