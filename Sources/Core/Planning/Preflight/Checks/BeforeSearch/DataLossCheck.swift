import ClusterModel
import PlanModel

/// Blocks a node whose drain or removal is known to lose data.
struct DataLossCheck: PreflightCheck {
    let context: PreflightContext
    let nodes: [Int]

    func run() -> PreflightCheckResult {
        var result = PreflightCheckResult()
        let mayLoseData = cluster.mapByTemplate(\.mayLoseData)
        for node in nodes {
            result.obstacles += obstacles(for: context.indexed.evictablePods[node].filter { mayLoseData[$0] }, on: node)
            if !context.request.letsPodsWait { result.obstacles += obstacles(toRemoving: node) }
        }
        return result
    }

    private func obstacles(for pods: [Int], on node: Int) -> [DrainObstacle] {
        pods.map { context.indexed.pod($0) }.flatMap { pod in
            cluster.dataLosses(onEvicting: pod).map { loss in
                DrainObstacle(
                    node: node,
                    rule: loss.rule,
                    pod: pod.id,
                    subjects: loss.waiverSubjects(of: pod),
                    message: loss.consequence(for: pod.workload.map { "\($0)" } ?? "\(pod.id)"),
                    fix: Self.fix(for: loss)
                )
            }
        }
    }

    private static func fix(for loss: DataLoss) -> LocalizableMessage {
        switch loss {
        case .emptyDir: "move the data to a persistent volume, or discard it with a waiver or --delete-emptydir-data"
        case .unmounted: "back up the data and mount a persistent volume there, or discard the data with a waiver"
        case .deletedClaim(_, let deleter): "remove \(deleter.flag) for the duration of the maintenance"
        case .hostPath:
            "move the data to a persistent volume, or pin the pod to its node; waive this obstacle if all nodes share the directory"
        case .otherImage:
            """
            finish rolling out the template's image first, or revert the template to the running image; waive this \
            obstacle if the new image can read the data
            """
        }
    }

    private func obstacles(toRemoving node: Int) -> [DrainObstacle] {
        // The finding `volume` blocks the node for a claim that a pod uses.
        let used = Set(
            context.indexed.evictablePods[node].flatMap { cluster.volumes(of: cluster.pods[$0]) }.map(\.claim)
        )
        return cluster.localData(on: cluster.nodes[node]).compactMap { data in
            if case .claim(let claim, _) = data, used.contains(claim) { return nil }
            return DrainObstacle(
                node: node,
                rule: .localData,
                subjects: [data.waiverSubject],
                message: data.consequence(ofRemoving: nodeName(node)),
                fix: "copy the data to another node first, or accept the loss by waiving this obstacle with --waive"
            )
        }
    }
}
