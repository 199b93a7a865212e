/// Data that the eviction of a pod is known to destroy, or to put out of the reach of its replacement.
package enum DataLoss: Hashable, Sendable {
    /// A directory, or a disk of a virtual machine, that is deleted with the pod.
    case emptyDir(String)
    /// A directory in the file system of a container.
    case unmounted(String)
    /// The pod has to wait for the node with its local volume, and a controller deletes the claims of such pods.
    case deletedClaim(ClaimID, by: ClaimDeleter)
    /// A directory of the node. The replacement pod may start on another node.
    case hostPath(String)
    /// The replacement pod opens the data with another image, which might convert it irreversibly.
    case otherImage(now: String, next: String)
}

extension Pod {
    /// False if `Cluster.dataLosses(onEvicting:)` is certainly empty. It is a quick test for the pods of a large cluster.
    package var mayLoseData: Bool { emptyDirFolder != nil || hostFolder != nil || isVirtualMachine || !claims.isEmpty }
}

extension Cluster {
    package func dataLosses(onEvicting pod: Pod) -> [DataLoss] {
        // A batch pod starts its work again, and a Pending pod has written nothing yet.
        guard pod.mayLoseData, pod.isEvictable, !pod.isBatch, !pod.terminating, pod.phase != .pending else { return [] }
        if pod.isVirtualMachine {
            return virtualMachine(in: pod).diskLostOnEviction.map { [.emptyDir($0)] } ?? []
        }
        var losses: [DataLoss] = []
        if let folder = pod.emptyDirFolder, holdsData(folder, of: pod) {
            losses.append(folder.content == .unmounted ? .unmounted(folder.path) : .emptyDir(folder.path))
        }
        if let deleter = upgradeCheckData.claimDeleters.first(where: { $0.governs(pod) }),
            let volume = volumes(of: pod).first(where: { $0.isLocal && !$0.nodeAffinity.isEmpty })
        {
            losses.append(.deletedClaim(volume.claim, by: deleter))
        }
        if let folder = pod.hostFolder, !isOneOfEqualReplicas(pod), mayStartElsewhere(pod) {
            losses.append(.hostPath(folder))
        }
        for case .otherImage(let now, let next) in pod.replacement.evictionRisks where keepsOwnData(pod) {
            losses.append(.otherImage(now: now, next: next))
        }
        return losses
    }

    /// True if the pod has persistent data that it shares with no other replica.
    package func keepsOwnData(_ pod: Pod) -> Bool {
        pod.hostFolder != nil || volumes(of: pod).contains { $0.binding != .waitsForPod && !$0.isForManyNodes }
    }

    /// Replicas that can replace each other depend on no data of their own.
    func isOneOfEqualReplicas(_ pod: Pod) -> Bool {
        pod.workload.map { $0.hasInterchangeablePods && workloads[$0]?.replicas ?? 1 > 1 } ?? false
    }

    private func holdsData(_ folder: EmptyDirFolder, of pod: Pod) -> Bool {
        // The waiver of `bare-pod` gives up the whole pod.
        guard let workload = pod.workload else { return false }
        switch folder.content {
        case .data: return true
        case .probablyData, .unmounted: return !isOneOfEqualReplicas(pod)
        case .unknown: return workload.kind == "StatefulSet" && pod.claims.isEmpty
        }
    }

    private func mayStartElsewhere(_ pod: Pod) -> Bool {
        guard pod.owner != nil, pod.drainBehavior.needsAnotherNode else { return false }
        let requirements = SchedulingRequirements(of: pod.replacement, images: .init(), volumes: volumes(of: pod))
        return nodes.contains { $0.name != pod.node && requirements.mismatch(with: $0, afterMaintenance: true) == nil }
    }
}
