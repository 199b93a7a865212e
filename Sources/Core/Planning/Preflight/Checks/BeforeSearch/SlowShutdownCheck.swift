import ClusterModel
import PlanModel

/// Reports pods that might take longer to terminate than the drain timeout allows.
struct SlowShutdownCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    /// The default of `terminationGracePeriodSeconds`.
    private static let defaultGracePeriod = 30

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let isSlow = cluster.mapByTemplate { pod in
            Double(pod.gracePeriod) > context.estimates.drainTimeout && pod.drainBehavior != .stays
        }
        let isSequential = cluster.mapByTemplate { pod in
            pod.gracePeriod > Self.defaultGracePeriod && pod.owner?.reusesNames == true
        }
        let restarting = cluster.vmPodsRestartedOnEviction
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where isSlow[pod] {
                // The drain does not wait for the shutdown of a virtual machine that is live-migrated.
                if cluster.pods[pod].isVirtualMachine, !restarting.contains(cluster.pods[pod].id) { continue }
                report(slowPod: cluster.pods[pod], on: node, into: &result)
            }
            let sequential = context.indexed.evictablePods[node].filter { isSequential[$0] && !isSlow[$0] }
            result.obstacles += obstacles(forSequentialPods: sequential, on: node)
        }
        let nodesByName = Dictionary(uniqueKeysWithValues: nodes.map { (nodeName($0), $0) })
        for pod in cluster.pods.indices where cluster.pods[pod].terminating {
            guard let node = cluster.pods[pod].node.flatMap({ nodesByName[$0] }) else { continue }
            if let delay = cluster.terminationDelay(of: cluster.pods[pod], at: context.waivers.moment) {
                if let obstacle = obstacle(forStuckPod: cluster.pods[pod], delay, on: node) { result.add(obstacle) }
            } else if isSlow[pod] {
                report(slowPod: cluster.pods[pod], on: node, into: &result)
            }
        }
        return result
    }

    private func report(slowPod pod: Pod, on node: Int, into result: inout PreflightCheckResult) {
        let time = ResourceQuantityFormatter.duration(Double(pod.gracePeriod))
        let mayEndSooner = pod.hasUnlimitedGracePeriod || isReplacedMeanwhile(pod)
        if mayEndSooner, context.waivers.matchingWaiver(for: .slowShutdown, pod.waiverSubjects) == nil {
            result.add(warning(forSlowPod: pod.id, time, on: node))
            return
        }
        result.add(
            DrainObstacle(
                node: node,
                rule: .slowShutdown,
                pod: pod.id,
                message:
                    "\(pod.id) \(pod.terminating ? "is Terminating and may take" : "may take") \(time) to shut down, "
                    + "but the drain timeout is \(ResourceQuantityFormatter.duration(context.estimates.drainTimeout))",
                fix:
                    "raise timeouts.drain above \(time), or waive this obstacle if the \(wording.pod) exits sooner in practice"
            )
        )
    }

    /// True if the replacement pod starts while the old pod is still terminating.
    ///
    /// Such a pod, like the OpenShift router, uses a long grace period only to let connections close. It often does not
    /// need the whole period.
    private func isReplacedMeanwhile(_ pod: Pod) -> Bool {
        pod.owner?.replacesAtOnce == true && cluster.volumes(of: pod).allSatisfy { !$0.attachesToOneNode }
    }

    private func warning(forSlowPod pod: PodID, _ time: String, on node: Int) -> Finding {
        Finding(
            rule: .slowShutdown,
            severity: .warning,
            node: nodeName(node),
            pod: pod,
            message:
                "\(pod) may take up to \(time) to shut down, but the drain of \(nodeName(node)) times out after "
                + "\(ResourceQuantityFormatter.duration(context.estimates.drainTimeout))",
            fix: "no action is needed if shutdown usually takes less time; otherwise raise timeouts.drain above \(time)"
        )
    }

    /// Blocks the node if its pods' grace periods add up to more than the drain timeout.
    ///
    /// They add up for pods with fixed names, as in a StatefulSet. A replacement starts only after the old pod has
    /// terminated. The next eviction waits for that replacement.
    private func obstacles(forSequentialPods pods: [Int], on node: Int) -> [DrainObstacle] {
        var podsByLimit: [Int: [Int]] = [:]
        for pod in pods { context.ledger.forEachLimit(of: pod) { podsByLimit[$0, default: []].append(pod) } }
        return podsByLimit.sorted { $0.key < $1.key }.compactMap { limitIndex, pods in
            let (limit, allowed) = (context.ledger.limits[limitIndex], context.ledger.allowed[limitIndex])
            guard !context.ledger.perNodeLimits.contains(limitIndex), allowed > 0, pods.count > allowed else {
                return nil
            }
            let gracePeriods = pods.map { cluster.pods[$0].gracePeriod }.sorted(by: >)
            let seconds = stride(from: 0, to: gracePeriods.count, by: allowed).reduce(0) {
                $0 + Double(gracePeriods[$1])
            }
            guard seconds > context.estimates.drainTimeout else { return nil }
            let (id, time) = (cluster.pods[pods[0]].id, ResourceQuantityFormatter.duration(seconds))
            return DrainObstacle(
                node: node,
                rule: .slowShutdown,
                pod: id,
                message:
                    "\(id) and \(pods.count - 1, "other \(wording.pod)") on \(nodeName(node)) may take \(time) in "
                    + "total to shut down, because the disruption budget for \(limit.name) allows only "
                    + "\(limit.allowed) unavailable at a time; the drain timeout is "
                    + "\(ResourceQuantityFormatter.duration(context.estimates.drainTimeout))",
                fix:
                    "raise timeouts.drain above \(time), or waive this obstacle if the \(wording.pod)s exit sooner in practice"
            )
        }
    }

    /// Creates a blocking finding for a pod that is stuck in Terminating.
    ///
    /// Nil on a NotReady node, where no pod can terminate. Also nil if this run's drain is already waiting for the pod.
    private func obstacle(forStuckPod pod: Pod, _ delay: Duration, on index: Int) -> DrainObstacle? {
        let node = context.indexed.node(index)
        guard node.ready, !node.unschedulable || node.cordonOwner == nil else { return nil }
        let (id, finalizers) = (pod.id, pod.finalizers.joined(separator: ", "))
        return DrainObstacle(
            node: index,
            rule: .slowShutdown,
            pod: id,
            message:
                "\(id) should have exited \(ResourceQuantityFormatter.duration(delay.seconds)) ago, but is stuck "
                + "Terminating on \(node.name), so a drain would hang",
            fix: pod.finalizers.isEmpty
                ? "check on \(node.name) that the pod's containers have stopped and its volumes are unmounted, then "
                    + "run kubectl -n \(id.namespace) delete pod \(id.name) --force"
                : "repair the controller responsible for finalizer \(finalizers), or remove the finalizer yourself"
        )
    }
}
