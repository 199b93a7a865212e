import ClusterModel
import PlanModel

/// Names the DaemonSets with a pod that fails already. ``CNIAndCSIReadinessCheck`` reports those of network and storage.
struct BrokenDaemonCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let planned = Set(nodes.map(nodeName))
        var places: [WorkloadID: [String]] = [:]
        for row in cluster.templateRanges where cluster.pods[row.lowerBound].isDaemon {
            for pod in cluster.pods[row] where !pod.ready && pod.startProblem != nil {
                guard let workload = pod.workload, let node = pod.node.flatMap(cluster.node), node.ready,
                    planned.contains(node.name) || !node.unschedulable
                else { continue }
                places[workload, default: []].append(node.name)
            }
        }
        if places.isEmpty || nodes.isEmpty { return result }
        let reported = Set(cluster.unhealthyNodeAgents.compactMap(\.workload))
        for (workload, names) in places.sorted(by: { $0.key < $1.key }) where !reported.contains(workload) {
            let shown: String = names.sorted().prefix(3).joined(separator: ", ") + (names.count > 3 ? ", …" : "")
            result.add(
                Finding(
                    rule: .brokenDaemon,
                    severity: .warning,
                    workload: workload,
                    message: "\(workload) is already failing on \(shown), so pods that depend on it may fail there",
                    fix: "repair the DaemonSet first, unless that is the purpose of this maintenance"
                )
            )
        }
        return result
    }
}
