import ClusterModel
import PlanModel

/// Notes the workloads with an `emptyDir` that is not known to hold data. `DataLossCheck` reports those that do.
struct EmptyDirCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        var podsByWorkload: [WorkloadID: [Int]] = [:]
        for node in nodes {
            for pod in context.indexed.evictablePods[node] where context.indexed.flags[pod].contains(.emptyDirectory) {
                let value = context.indexed.pod(pod)
                if let workload = value.workload, !cluster.dataLosses(onEvicting: value).contains(where: \.isEmptyDir) {
                    podsByWorkload[workload, default: []].append(pod)
                }
            }
        }
        for (workload, pods) in podsByWorkload.sorted(by: { $0.key < $1.key }) {
            guard let first = pods.min() else { continue }
            result.add(finding(for: workload, context.indexed.pod(first), count: pods.count))
        }
        return result
    }

    private func finding(for workload: WorkloadID, _ pod: Pod, count: Int) -> Finding {
        var finding = Finding(
            rule: .emptyDirectory,
            severity: .note,
            pod: pod.id,
            workload: workload,
            message:
                "\(count, wording.pod) of \(workload) \(count == 1 ? "keeps" : "keep") data in \(wording.scratch); "
                + "that data is deleted with the \(wording.pod)",
            fix: "make sure that the data is disposable, or use a persistent volume"
        )
        guard let folder = pod.emptyDirFolder else { return finding }
        let content: LocalizableMessage = folder.content == .unknown ? "files" : "data"
        finding.problem =
            "\(workload) will lose the \(content) in \(folder.path), because that directory is an emptyDir"
        finding.advice = "back that directory with a PersistentVolumeClaim, or save what you need first"
        return finding
    }
}

extension DataLoss {
    fileprivate var isEmptyDir: Bool { rule == .emptyDirectory }
}
