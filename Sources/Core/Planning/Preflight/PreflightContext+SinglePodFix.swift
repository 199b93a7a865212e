import ClusterModel
import PlanModel

extension PreflightContext {
    /// Suggests how to avoid the outage of a workload's only pod. Start-first is the first advice where it is possible.
    func singlePodFix(for pod: Pod) -> LocalizableMessage {
        guard let id = pod.workload else { return Self.acceptOutage }
        if cluster.keepsOwnData(pod) {
            return
                "accept the outage and schedule it off-peak; a second replica would not help, because it would not share the volume's data"
        }
        guard let option = cluster.startFirstOption(of: pod) else {
            return addReplicaFix(
                for: pod,
                of: id,
                "accept the outage; if two instances can run at once, add a replica first"
            )
                ?? Self.acceptOutage
        }
        let startFirst: LocalizableMessage =
            switch option {
            case .flag:
                "if two instances can run at once, add --start-first to start the new pod before the old one stops"
            case .permission:
                "allow Evenkeel to patch and delete pods (docs/rbac-start-first.yaml), so the new pod starts before "
                    + "the old one stops"
            }
        return addReplicaFix(for: pod, of: id, "\(startFirst); or add a replica") ?? startFirst
    }

    /// Why the workload of this pod must not get a second replica. Nil if nothing speaks against one.
    func reasonAgainstSecondReplica(of pod: Pod) -> LocalizableMessage? {
        guard let id = pod.workload else { return nil }
        let workload = cluster.workloads[id]
        // `Recreate` usually means that two pods must not run at once. A pod owns the workers of a LeaderWorkerSet.
        if workload?.owner?.kind == "Pod" || workload?.usesRecreateStrategy == true {
            return "\(id) never runs two pods at once"
        }
        // A request could reach either replica. An operator might know how to fill a new one.
        let hasUnsharedData = workload?.owner == nil && (id.kind == "StatefulSet" || pod.hasEmptyDir)
        return hasUnsharedData || cluster.keepsOwnData(pod)
            ? "this workload's data cannot be shared with a second replica" : nil
    }

    private static let acceptOutage: LocalizableMessage = "accept the outage, and schedule it off-peak"

    /// Completes `advice` with the way to add a replica. It names the workload's owner or autoscaler, because these
    /// would revert a direct change.
    ///
    /// - Returns: nil if a second replica would not help.
    private func addReplicaFix(for pod: Pod, of id: WorkloadID, _ advice: LocalizableMessage) -> LocalizableMessage? {
        if reasonAgainstSecondReplica(of: pod) != nil { return nil }
        if let owner = cluster.workloads[id]?.owner {
            return """
                \(advice) (set the replica count in the \(owner.kind) resource \(owner.name), which manages the \
                \(id.kind))
                """
        }
        if pod.owner?.recreatesPods == true, !id.keepsReplicas { return nil }
        if let autoscaler = cluster.autoscalers[id] {
            return "\(advice): set minReplicas of HorizontalPodAutoscaler \(autoscaler) to 2"
        }
        guard id.isScalable else {
            return "\(advice) (raise the replica count of \(id.kind) \(id.name) wherever it is configured)"
        }
        let command: LocalizableMessage =
            "kubectl -n \(id.namespace) scale \(id.kind.lowercased()) \(id.name) --replicas=2"
        return "\(advice): \(command: command)"
    }
}
