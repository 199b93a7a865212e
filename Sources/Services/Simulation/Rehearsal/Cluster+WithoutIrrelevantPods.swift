import ClusterModel

extension Cluster {
    /// The cluster without the pods that cannot affect a simulation, such as most DaemonSet pods. This makes the
    /// simulation faster.
    ///
    /// Their requests are subtracted from their nodes' allocatable resources.
    var withoutIrrelevantPods: Cluster {
        let areCounted = mapByTemplate { pod in pod.isDaemon && budgets.contains { $0.selects(pod) } }
        var taken: [String: ResourceAmounts] = [:]
        var others: [Pod] = []
        for (pod, isCounted) in zip(pods, areCounted) {
            guard let node = pod.node, pod.isIrrelevantToSimulation, !isCounted else {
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

    /// A copy of the cluster without terminating pods. If a workload would then lack a replica, its terminating pod
    /// becomes Ready instead. That pod stands for the future replacement.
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
    /// True for a DaemonSet pod or a finished pod without constraints such as pod affinity, host ports or PVCs.
    fileprivate var isIrrelevantToSimulation: Bool {
        (isDaemon || isFinished) && !isMirror && podAffinity.isEmpty && podAntiAffinity.isEmpty && hostPorts.isEmpty
            && claims.isEmpty && maintenanceHold == nil && !isPrimary
    }
}
