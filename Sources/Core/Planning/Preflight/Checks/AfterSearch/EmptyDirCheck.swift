import ClusterModel

/// Reports the workloads whose `emptyDir` data is lost in a drain.
struct EmptyDirCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var podsByWorkload: [WorkloadID: [Int]] = [:]
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where context.indexed.flags[pod].contains(.emptyDirectory) {
                if let workload = context.indexed.pod(pod).workload {
                    podsByWorkload[workload, default: []].append(pod)
                }
            }
        }
        for (workload, pods) in podsByWorkload.sorted(by: { $0.key < $1.key }) {
            guard let first = pods.min() else { continue }
            // For a Deployment, report only a note. Each rolling update deletes the `emptyDir` data too, so the data is
            // most likely temporary.
            result.add(
                Finding(
                    rule: .emptyDirectory,
                    severity: workload.kind == "Deployment" ? .note : .warning,
                    pod: context.indexed.pod(first).id,
                    workload: workload,
                    message:
                        "\(pods.count, wording.pod) of \(workload) \(pods.count == 1 ? "keeps" : "keep") data in "
                        + "\(wording.scratch): it is deleted with the \(wording.pod)",
                    fix: "make sure that it is scratch data, or use a persistent volume"
                )
            )
        }
        return result
    }
}
