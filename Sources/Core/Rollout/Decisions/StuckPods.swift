package import ClusterModel
import PlanModel

/// Handles pods that cannot start: keeps the last healthy pod of their workload, and names the reason.
package enum StuckPods {
    /// How long a drain waits for a new pod that cannot pull its image. The kubelet tries four times in this time.
    private static let failedPullTimeout: Duration = .seconds(90)

    /// The subjects of the waivers that keep pods on their nodes, because other nodes cannot get their images. Nil if
    /// the nodes do not return.
    package static func subjectsKeptOnNodes(in run: RunView) -> Set<String>? {
        guard run.spec.returnsNodes else { return nil }
        return Set(run.spec.waivers.filter { $0.rule == .imageUnavailable && run.now < $0.expires }.map(\.subject))
    }

    /// True if the pod is not evicted, and goes down with its node, as a waiver of `image-unavailable` says.
    static func isKeptForItsImage(_ pod: Pod, in run: RunView) -> Bool {
        guard !run.spec.waivers.isEmpty, let subjects = subjectsKeptOnNodes(in: run), !subjects.isEmpty else {
            return false
        }
        return pod.isEvictable && pod.canRestartWithoutRegistry && !subjects.isDisjoint(with: pod.waiverSubjects)
    }

    /// If `pod` is the last healthy pod of its workload, returns another pod of the workload that cannot pull one of
    /// the same images. The successor of `pod` would fail in the same way, so `pod` must stay.
    static func siblingWithoutImage(of pod: Pod, _ cluster: WatchedClusterCache, in run: RunView) -> Pod? {
        guard pod.isHealthy, let workload = pod.workload else { return nil }
        let stuck = cluster.stuckPods(of: workload)
        guard !stuck.isEmpty, cluster.healthyPods[workload] == 1, !isKeptForItsImage(pod, in: run) else { return nil }
        return stuck.first { sibling in
            guard let problem = sibling.startProblem, problem.isImagePull else { return false }
            let isCandidate = sibling.node.flatMap(cluster.node).map { $0.ready && !$0.unschedulable } ?? false
            return isCandidate && pod.replacement.images.contains { $0.name == problem.image }
        }
    }

    /// Describes a pod that cannot leave the node, because the pod that would serve in its place cannot pull an image.
    static func waitForFailedPull(on node: NodeInWave, _ cluster: WatchedClusterCache, in run: RunView) -> Wait? {
        guard cluster.hasPodsWithStartProblem else { return nil }
        for pod in node.podsToLeave {
            guard let sibling = siblingWithoutImage(of: pod, cluster, in: run), let problem = sibling.startProblem
            else {
                continue
            }
            let since =
                node.progress.leavingSince[pod.uid]
                ?? max(node.progress.phaseStartedAt, run.recorded.podStartTracker.lastEviction)
            let reason: LocalizableMessage =
                "eviction of \(pod.id) is deferred, because \(sibling.id) cannot pull its image on \(sibling.node ?? ""): \(problem.text)"
            let end = run.deadline(for: Self.failedPullTimeout, since: since)
            return Wait(reason, since: since, deadline: node.failure(at: end, "the drain timed out; \(reason)"))
        }
        return nil
    }

    /// True if a workload has lost its last healthy pod, and the successor cannot start. No further node may be drained
    /// then.
    static func isWorkloadStuck(in cluster: WatchedClusterCache, _ run: RunView) -> Bool {
        cluster.workloadsWithStartProblem.contains { workload in
            run.shortfall(of: workload, in: cluster, nodesAreOut: true)?.healthy == 0
        }
    }

    /// Describes missing replicas. Names a pod that does not start, with the reason and the way out.
    static func text(_ short: RunView.MissingReplicas, in run: RunView) -> LocalizableMessage {
        let count: LocalizableMessage =
            "\(short.workload) has too few healthy pods (\(short.healthy) of \(short.wanted))"
        if let failure = run.cluster?.workloads[short.workload]?.failure, !failure.isEmpty {
            return "\(count): \(failure)"
        }
        guard let cluster = run.cluster, let pod = cluster.stuckPods(of: short.workload).first,
            let problem = pod.startProblem
        else { return count }
        let place: LocalizableMessage = pod.node.map { "cannot start on \($0)" } ?? "cannot be scheduled"
        return "\(count): \(pod.id) \(place): \(problem.text); \(wayOut(for: pod, problem, cluster))"
    }

    private static func wayOut(
        for pod: Pod,
        _ problem: PodStartProblem,
        _ cluster: WatchedClusterCache
    ) -> LocalizableMessage {
        let kubectl = "kubectl -n \(pod.id.namespace)"
        if problem.code == PodStartProblem.unschedulable {
            return "to fix this, free up capacity or uncordon a node that has room for the pod"
        }
        if problem.code == PodStartProblem.crashLoop {
            return "check `\(kubectl) logs \(pod.id.name) --previous`"
        }
        guard problem.isImagePull, let image = pod.images.first(where: { $0.name == problem.image }) else {
            return "check `\(kubectl) describe pod \(pod.id.name)`"
        }
        if image.pullPolicy == .always { return "fix the image pull, or set imagePullPolicy to IfNotPresent" }
        let home: LocalizableMessage =
            cluster.nodes.first { $0.has(image) == true }.map { "\($0.name)" } ?? "its previous node"
        return
            "copy image \(image.name) to \(pod.node.map { LocalizableMessage("\($0)") } ?? "its node"); "
            + "alternatively, cordon the nodes that lack it and, once \(home) can take the pod, run `\(kubectl) "
            + "delete pod \(pod.id.name)`"
    }
}

extension NodeSkipReason {
    /// The node has the last healthy pod of a workload, whose successor might not get its image.
    package static func imageUnavailable(_ reason: LocalizableMessage) -> NodeSkipReason {
        NodeSkipReason(code: .imageUnavailable, text: "stays in service because \(reason)")
    }
}

extension NodeProgress {
    /// True if the node was skipped, because other nodes might not get the image of one of its pods.
    var lacksImage: Bool { phase == .skipped && skipCode == .imageUnavailable }
}
