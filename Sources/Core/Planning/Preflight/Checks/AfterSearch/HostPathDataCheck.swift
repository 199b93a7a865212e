import ClusterModel

/// Warns once about each workload that keeps data in a `hostPath` folder.
/// On another node, its pod starts without the data.
struct HostPathDataCheck: PreflightCheck {
    let context: PreflightContext
    let drainOrder: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard cluster.hasPod(whereTemplate: { $0.hostFolder != nil }) else { return result }
        let first = context.firstEvictedPods(on: drainOrder) { pod, node in
            context.indexed.pod(pod).hostFolder != nil
                && context.indexed.nodeFilters.nodes(for: pod).contains { $0 != node }
        }
        for (id, index) in first.sorted(by: { $0.key < $1.key }) {
            let pod = context.indexed.pod(index)
            guard let folder = pod.hostFolder, let node = pod.node else { continue }
            result.add(
                Finding(
                    rule: .emptyDirectory,
                    severity: .warning,
                    node: node,
                    pod: pod.id,
                    workload: id,
                    message:
                        "\(pod.id) keeps data in the folder \(folder) of \(node): the next pod may start on another "
                        + "node, without that data",
                    fix:
                        "move the data to a persistent volume, or tie the pod to its node with a nodeSelector; nothing to do if "
                        + "all nodes share the folder"
                )
            )
        }
        return result
    }
}
