package import ClusterModel

/// When workloads of a simulated cluster had no Ready pod.
struct SimulatedOutages: Sendable {
    /// By workload: those that are over.
    private(set) var finished: [Int: [ClosedRange<Instant>]] = [:]
    private var since: [Int: Instant] = [:]
    /// By workload: pods that are not Ready.
    private var down: [Int]

    init(workloads: Int) { down = Array(repeating: 0, count: workloads) }

    /// One more of the workload's pods, so many in all, is not Ready.
    mutating func markUnavailable(_ workload: Int, of replicas: Int, at now: Instant) {
        down[workload] += 1
        if down[workload] == replicas { since[workload] = now }
    }

    mutating func recover(_ workload: Int, at now: Instant) {
        end(workload, at: now)
        down[workload] -= 1
    }

    mutating func begin(_ workload: Int, at now: Instant) {
        if since[workload] == nil { since[workload] = now }
    }

    mutating func end(_ workload: Int, at now: Instant) {
        if let start = since.removeValue(forKey: workload) { finished[workload, default: []].append(start...now) }
    }

    /// Those that have not ended last until now.
    func all(until now: Instant) -> [Int: [ClosedRange<Instant>]] {
        since.reduce(into: finished) { $0[$1.key, default: []].append($1.value...max($1.value, now)) }
    }
}

extension SimulatedCluster {
    /// By workload: when it had no Ready pod.
    package var outages: [Int: [ClosedRange<Instant>]] { downtime.finished }

    /// Those that have not ended last until now.
    var allOutages: [Int: [ClosedRange<Instant>]] { downtime.all(until: now) }

    /// The machine is worked on, and what no drain moves is down with it.
    mutating func beginNodeBoundOutages(_ node: Int) {
        for workload in input.nodeBoundWorkloads[node] ?? [] { downtime.begin(workload, at: now) }
    }

    /// The machine runs again.
    mutating func endNodeBoundOutages(_ node: Int) {
        for workload in input.nodeBoundWorkloads[node] ?? [] { downtime.end(workload, at: now) }
    }
}
