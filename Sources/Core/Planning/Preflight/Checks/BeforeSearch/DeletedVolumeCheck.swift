import ClusterModel
import PlanModel

/// Blocks a node with a pod whose PVC or PersistentVolume has been deleted. The eviction would lose the data, so the
/// user cannot override this finding.
struct DeletedVolumeCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        guard cluster.volumes.values.contains(where: { $0.deletion != nil }) else { return result }
        for node in nodes {
            for index in context.indexed.evictablePods[node] where !context.indexed.pod(index).claims.isEmpty {
                let pod = context.indexed.pod(index)
                guard let volume = cluster.volumes(of: pod).first(where: { $0.deletion != nil }),
                    case .bound(let volumeName) = volume.binding
                else { continue }
                let (why, fix) = Self.advice(on: volume, volumeName)
                let message: LocalizableMessage = "\(pod.id) on \(nodeName(node)) must not be evicted, because \(why)"
                result.add(
                    DrainObstacle(
                        node: node,
                        rule: .evictionForbidden,
                        pod: pod.id,
                        subjects: [],
                        message: message,
                        fix: fix
                    )
                )
            }
        }
        return result
    }

    private static func advice(
        on volume: Volume,
        _ volumeName: String
    ) -> (why: LocalizableMessage, fix: LocalizableMessage) {
        guard volume.deletion == .claim else {
            return (
                "its PersistentVolume \(volumeName) has been deleted and cannot be reattached",
                "copy the data to a new PVC, and use that for the replacement pod"
            )
        }
        let retainPatch = #"{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}"#
        let command: LocalizableMessage = "kubectl patch pv \(volumeName) -p '\(retainPatch)'"
        return (
            "its PVC \(volume.claim) has been deleted, and the data will be lost as soon as no pod uses the volume",
            "copy the data to a new PVC, and set the volume to Retain in the meantime: \(command: command)"
        )
    }
}
