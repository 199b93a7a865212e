import ClusterModel

extension Cluster {
    /// Without pods that stay where they are, whatever a run does, and have no say in where others may stand. What they ask
    /// for is subtracted from what their nodes offer.
    ///
    /// A night costs what may change in it.
    var withoutInertPods: Cluster {
        let areCounted = mapByTemplate { pod in pod.isDaemon && budgets.contains { $0.selects(pod) } }
        var taken: [String: Resources] = [:]
        var others: [Pod] = []
        for (pod, isCounted) in zip(pods, areCounted) {
            guard let node = pod.node, pod.isInert, !isCounted else {
                others.append(pod)
                continue
            }
            if !pod.isFinished { taken[node, default: .zero] += pod.requests }
        }
        var other = withPods(others)
        for var node in nodes {
            guard let amount = taken[node.name] else { continue }
            node.allocatable -= amount
            other.apply(.node(node))
        }
        return other
    }

    /// The same cluster once all pods have ended that are about to; those that nobody has replaced yet are there again.
    var withoutTerminatingPods: Cluster {
        var staying: [WorkloadID: Int] = [:]
        for pod in pods where !pod.terminating && !pod.isFinished {
            if let id = pod.workload { staying[id, default: 0] += 1 }
        }
        let later = pods.compactMap { pod -> Pod? in
            guard pod.terminating else { return pod }
            guard let id = pod.workload, !pod.isFinished else { return nil }
            let wanted = workloads[id]?.replicas ?? Int.max
            if staying[id, default: 0] >= wanted { return nil }
            staying[id, default: 0] += 1
            var next = pod
            next.terminating = false
            next.phase = .running
            next.ready = true
            return next
        }
        return withPods(later)
    }
}

extension Pod {
    /// Belongs to a DaemonSet or has come to its end, and no rule of a pod counts it.
    fileprivate var isInert: Bool {
        (isDaemon || isFinished) && !isMirror && podAffinity.isEmpty && podAntiAffinity.isEmpty && hostPorts.isEmpty
            && claims.isEmpty && maintenanceHold == nil && !isPrimary
    }
}
