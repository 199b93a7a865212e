import ClusterModel
import PlanModel

/// Verifies the scheduler plugins VolumeBinding, VolumeZone and VolumeRestrictions. Also checks that a `ReadWriteOnce`
/// volume is attached to one node, as the attach-detach controller requires.
extension PlanVerifier.WaveReplay {
    func volumeViolations(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let id = self.pod(pod).id
        return verifier.cluster.pods[pod].claims.flatMap { name -> [PlanViolation.DestinationNodeViolation] in
            let claim = ClaimID(namespace: id.namespace, name: name)
            guard let volume = verifier.cluster.volumes[claim] else {
                return verifier.cluster.missingKinds.contains(.volumes) ? [] : [.unknownVolume(claim)]
            }
            if volume.binding == .unbound { return [.unboundVolume(claim)] }
            let violations: [PlanViolation.DestinationNodeViolation] =
                volume.allows(self.node(node)) ? [] : [.unreachableVolume(claim)]
            return violations + sharingViolations(of: volume, pod: pod, node: node)
        } + volumeLimitViolations(of: pod, on: node) + diskViolations(of: pod, on: node)
    }

    /// Checks the rule of the scheduler plugin VolumeRestrictions for disks that a pod declares inline, without a PVC.
    /// Only one pod on a node may use such a disk.
    private func diskViolations(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        verifier.cluster.pods[pod].exclusiveDisks.compactMap { disk in
            let other = podsOnNode[node].first { other in
                other != pod && verifier.cluster.pods[other].exclusiveDisks.contains(where: disk.conflicts)
            }
            return other.map { .takenDisk(disk.name, by: self.pod($0).id) }
        }
    }

    /// The pod's first PVC that is being deleted, or whose PersistentVolume is being deleted.
    func deletedClaim(of index: Int) -> ClaimID? {
        let pod = verifier.cluster.pods[index]
        return pod.claims.lazy.map { ClaimID(namespace: pod.id.namespace, name: $0) }
            .first { verifier.cluster.volumes[$0]?.deletion != nil }
    }

    /// Checks the volume attach limits of the node, as the scheduler plugin NodeVolumeLimits does. A volume counts
    /// once, however many pods use it. A node without the volume's CSI driver cannot attach the volume.
    private func volumeLimitViolations(of pod: Int, on node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let drivers = verifier.volumeDrivers
        let own = attached(by: pod).filter { drivers.contains($0.driver) }
        if own.isEmpty { return [] }
        let registered = verifier.cluster.volumeLimits[self.node(node).name] ?? [:]
        let limits = Dictionary(
            own.map { ($0.driver, registered[$0.driver] ?? 0) },
            uniquingKeysWith: { one, _ in one }
        )
        let others = podsOnNode[node].filter { $0 != pod }.reduce(into: Set<AttachedVolume>()) { all, other in
            all.formUnion(attached(by: other))
        }
        return limits.sorted { $0.key < $1.key }.compactMap { driver, limit in
            let fresh = own.subtracting(others).count { $0.driver == driver }
            let count = others.count { $0.driver == driver } + fresh
            return fresh > 0 && count > limit ? .volumeLimit(driver: driver, volumes: count, limit: limit) : nil
        }
    }

    private func attached(by pod: Int) -> Set<AttachedVolume> {
        let pod = verifier.cluster.pods[pod]
        return pod.mountsVolumes ? Set(verifier.cluster.volumes(of: pod).compactMap(AttachedVolume.init)) : []
    }

    private func sharingViolations(of volume: Volume, pod: Int, node: Int) -> [PlanViolation.DestinationNodeViolation] {
        let others = verifier.claimUsers[volume.claim, default: []].filter { $0 != pod }
        if volume.isForOnePod, let other = others.first(where: { nodeOfPod[$0] != nil || self.pod($0).node == nil }) {
            return [.takenVolume(volume.claim, by: self.pod(other).id)]
        }
        guard volume.attachesToOneNode else { return [] }
        // Look for a pod on another node that uses the same volume. Ignore terminating pods, because they will soon
        // release the volume.
        let away = others.first { other in
            let isLeaving = self.pod(other).terminating && self.pod(other).node != self.pod(pod).node
            return !isLeaving && nodeOfPod[other] != nil && nodeOfPod[other] != node
        }
        guard let away, let otherNode = nodeName(away) else { return [] }
        return [.attachedVolume(volume.claim, by: self.pod(away).id, node: otherNode)]
    }
}

/// A volume that a CSI driver attaches to a node. A PVC that is not yet bound is treated as a separate volume.
private struct AttachedVolume: Hashable {
    var driver: String
    var name: String

    init?(_ volume: Volume) {
        guard let driver = volume.driver else { return nil }
        self.driver = driver
        name = if case .bound(let name) = volume.binding { name } else { "\(volume.claim)" }
    }
}

extension PlanVerifier.WaveReplay {
    /// Checks that the disruption limits allow evicting all pods that share a `ReadWriteOnce` volume at once. The
    /// volume stays attached to the old node while any of the pods runs there.
    func detachmentViolations(_ moves: PlanVerifier.WaveReplay.WaveEvictions, wave: Int) -> [PlanViolation] {
        var users: [ClaimID: [(pod: Int, node: Int)]] = [:]
        for arrival in moves.arrivals {
            for volume in verifier.cluster.volumes(of: pod(arrival.pod)) where volume.attachesToOneNode {
                users[volume.claim, default: []].append(arrival)
            }
        }
        return users.sorted { $0.key < $1.key }.flatMap { claim, arrivals in
            Set(arrivals.flatMap { limitIndices($0.pod) }).sorted().compactMap { limit -> PlanViolation? in
                let matchingPods = arrivals.filter { limitIndices($0.pod).contains(limit) }
                if matchingPods.count <= max(1, allowedEvictions[limit])
                    || verifier.disruptionsAllowed.limits[limit].isPerNode
                {
                    return nil
                }
                let (first, next) = (matchingPods[0], matchingPods[1])
                let violation = PlanViolation.DestinationNodeViolation.attachedVolume(
                    claim,
                    by: pod(next.pod).id,
                    node: nodeName(next.pod) ?? ""
                )
                return .target(pod(first.pod).id, to: node(first.node).name, violation, wave: wave)
            }
        }
    }
}

extension PlanVerifier {
    /// The unfinished pods that use each claim.
    static func claimUsers(in cluster: Cluster) -> [ClaimID: [Int]] {
        var users: [ClaimID: [Int]] = [:]
        for index in cluster.podIndices(whereTemplate: { !$0.claims.isEmpty }) {
            let pod = cluster.pods[index]
            if pod.isFinished { continue }
            for name in Set(pod.claims) {
                users[ClaimID(namespace: pod.id.namespace, name: name), default: []].append(index)
            }
        }
        return users
    }
}
