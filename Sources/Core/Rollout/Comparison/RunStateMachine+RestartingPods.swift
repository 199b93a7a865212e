import ClusterModel

/// Watches the pods that restart on maintained nodes, and are Ready in between.
extension RunStateMachine {
    private static let shortestRestartWatch: Duration = .seconds(60)

    /// The pods with recent restarts whose workloads did not restart before, and do not on other nodes.
    func restartingPods(_ cluster: WatchedClusterCache) -> [(entry: Entry, times: [Instant])] {
        recorded.restarts.compactMap { uid, restarts in
            let times = restarts.times.filter { now.since($0) < RecordedRun.restartMemory }
            guard let first = times.first, let pod = cluster.pod(restarts.pod), pod.uid == uid, !pod.terminating,
                let workload = pod.workload, recorded.baseline?.pods?.restartingWorkloads.contains(workload) != true
            else { return nil }
            let entry = Entry(pod: pod, node: restarts.node, workload: workload, state: .notReady, since: first)
            return isComparable(entry, cluster) && isExpectedToServe(entry) ? (entry, times) : nil
        }
    }

    /// The wait for the next restart of a pod, which would show that the restarts go on. One restart is a reason to wait
    /// only on a node that tests the playbook.
    var waitForNextRestart: Wait? {
        guard !recorded.restarts.isEmpty, let cluster else { return nil }
        let waits = restartingPods(cluster).compactMap { entry, times -> Wait? in
            guard let last = times.last, times.count > 1 || nodesBeingTested.contains(entry.node) else { return nil }
            let interval = last.since(times.dropLast().last ?? nodes[entry.node]?.lastStepEnd ?? last)
            let end = last + min(max(Self.shortestRestartWatch, interval * 2), Self.maxRestartDelay)
            guard now < end else { return nil }
            let reason: LocalizableMessage = "\(entry.pod.id) has restarted on \(entry.node), and is watched"
            return Wait(reason, since: last, deadline: nil, recheckAt: [end])
        }
        return Wait.firstToExpire(of: waits)
    }
}
