import ClusterModel

/// Notices that the claim of an evicted pod has got another volume, so that the pod has started without its data.
struct ReboundClaims: Sendable {
    private var volumesAtEviction: [ClaimID: String] = [:]
    /// Nil while all claims have their volumes.
    private(set) var objection: LocalizableMessage?

    mutating func record(evictionOf pod: Pod, in cluster: Cluster) {
        for volume in cluster.volumes(of: pod) {
            if case .bound(let name) = volume.binding { volumesAtEviction[volume.claim] = name }
        }
    }

    mutating func track(_ volume: Volume) {
        guard objection == nil, case .bound(let now) = volume.binding, let before = volumesAtEviction[volume.claim],
            now != before
        else { return }
        objection = """
            PVC \(volume.claim) was recreated after the eviction of its pod, and is bound to \(now) instead of \
            \(before); check its data before you resume
            """
    }
}
