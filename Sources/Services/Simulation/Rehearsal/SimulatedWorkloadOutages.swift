package import ClusterModel

/// Tracks when the workloads of a simulated cluster had no Ready pod.
struct SimulatedWorkloadOutages: Sendable {
    /// The finished outages, by workload.
    private(set) var finished: [Int: [ClosedRange<Instant>]] = [:]
    private var since: [Int: Instant] = [:]
    /// The number of pods that are not Ready. Indexed by workload.
    private var notReadyCounts: [Int]

    init(workloads: Int) { notReadyCounts = Array(repeating: 0, count: workloads) }

    /// Records that one more pod of the workload is not Ready. An outage begins when the number of such pods reaches
    /// `replicas`.
    mutating func markUnavailable(_ workload: Int, of replicas: Int, at now: Instant) {
        notReadyCounts[workload] += 1
        if notReadyCounts[workload] == replicas { since[workload] = now }
    }

    mutating func recover(_ workload: Int, at now: Instant) {
        end(workload, at: now)
        notReadyCounts[workload] -= 1
    }

    mutating func begin(_ workload: Int, at now: Instant) {
        if since[workload] == nil { since[workload] = now }
    }

    mutating func end(_ workload: Int, at now: Instant) {
        if let start = since.removeValue(forKey: workload) { finished[workload, default: []].append(start...now) }
    }

    /// Returns all outages by workload. Unfinished outages last until `now`.
    func all(until now: Instant) -> [Int: [ClosedRange<Instant>]] {
        since.reduce(into: finished) { $0[$1.key, default: []].append($1.value...max($1.value, now)) }
    }
}

extension SimulatedCluster {
    /// The finished outages, by workload.
    package var outages: [Int: [ClosedRange<Instant>]] { downtime.finished }

    /// All outages by workload. Unfinished outages last until now.
    var allOutages: [Int: [ClosedRange<Instant>]] { downtime.all(until: now) }

    /// Called when the node goes down. Begins an outage for each single-pod workload that cannot leave the node.
    mutating func beginNodeBoundOutages(_ node: Int) {
        for workload in input.nodeBoundWorkloads[node] ?? [] { downtime.begin(workload, at: now) }
    }

    /// Called when the node is up again. Ends the outage of each single-pod workload that cannot leave the node.
    mutating func endNodeBoundOutages(_ node: Int) {
        for workload in input.nodeBoundWorkloads[node] ?? [] { downtime.end(workload, at: now) }
    }
}
