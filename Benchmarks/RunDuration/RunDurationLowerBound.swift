import HeapModule
import Simulation
import TestSupport

/// A lower bound for the duration of a run with `limit` nodes out at once. Adds the time of the control plane to the
/// worst bottleneck: the limit, the tightest PDB or the slowest node.
struct RunDurationLowerBound {
    let seconds: Double
    /// The minimum seconds for which each worker is out.
    private let workers: [Double]
    private let controlPlane: Double
    private let limit: Int

    init(_ nodes: [Int], _ ground: SimulationInput, _ times: SimulatedRunRandomValues, limit: Int) {
        let planned = Set(nodes)
        var onNode: [Int: [Int: [Int]]] = [:]
        var ofWorkload: [Int: [Int]] = [:]
        for pod in ground.pods.indices where planned.contains(ground.initialNode[pod]) {
            let (node, workload) = (ground.initialNode[pod], ground.workload[pod])
            onNode[node, default: [:]][workload, default: []].append(pod)
            if !ground.isControlPlane[node] { ofWorkload[workload, default: []].append(pod) }
        }
        /// The drain need not wait until the replacements of the last evicted pods are Ready.
        func leaving(_ workload: Int, _ pods: [Int]) -> Double {
            let allowed = pods.map { ground.maxUnavailable(with: $0) ?? .max }.max() ?? .max
            let atOnce = max(1, min(allowed, pods.count))
            let readiness = pods.map { times.secondsUntilReady(of: $0, visit: 0) }.sorted(by: >)
            let grace = pods.reduce(0) { $0 + times.terminationSeconds(of: $1, visit: 0) }
            return (grace + readiness.dropFirst(atOnce).reduce(0, +)) / Double(atOnce)
        }
        func out(_ node: Int) -> Double {
            let drains = onNode[node, default: [:]].map { workload, pods in
                max(leaving(workload, pods), pods.map { times.terminationSeconds(of: $0, visit: 0) }.max() ?? 0)
            }
            return times.maintenanceSeconds[node] + (drains.max() ?? 0)
        }
        workers = nodes.filter { !ground.isControlPlane[$0] }.map(out)
        controlPlane = nodes.filter { ground.isControlPlane[$0] }.map(out).reduce(0, +)
        self.limit = limit
        let budgets = ofWorkload.map { workload, pods in
            leaving(workload, pods) + (pods.map { times.maintenanceSeconds[ground.initialNode[$0]] }.min() ?? 0)
        }
        let parts = [workers.reduce(0, +) / Double(limit), workers.max() ?? 0, budgets.max() ?? 0]
        seconds = controlPlane + (parts.max() ?? 0)
    }

    /// Estimates the best duration if the slow machines are unknown: each free slot is filled at once with a random
    /// node.
    func secondsWithoutHistory(using random: inout SplitMix) -> Double {
        var slots = Heap(repeatElement(0.0, count: limit))
        var end = 0.0
        for length in workers.shuffled(using: &random) {
            let back = (slots.popMin() ?? 0) + length
            slots.insert(back)
            end = max(end, back)
        }
        return max(seconds, controlPlane + end)
    }
}
