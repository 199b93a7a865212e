import ClusterModel

/// The cluster's PersistentVolumeClaims, PersistentVolumes and StorageClasses, joined into `Volume` values.
struct PersistentVolumeIndex: Sendable {
    var claims: [ClaimID: PersistentVolumeClaim] = [:]
    var volumes: [String: PersistentVolume] = [:]
    var classes: [String: StorageClass] = [:]
    /// The topology label keys that CSI drivers use.
    var driverTopologyKeys: Set<String> = []
    /// The CSI drivers that publish their storage capacity. The scheduler checks this capacity before it places a pod.
    var capacityReportingDrivers: Set<String> = []
    var attachRequiredByDriver: [String: Bool] = [:]
    var storageCapacities: [PodID: CSIStorageCapacity] = [:]
    /// By PersistentVolume.
    var attachments: [String: Set<VolumeAttachment>] = [:]

    var all: [Volume] { claims.values.map(volume) }

    var releasedVolumes: [ReleasedVolume] {
        volumes.values.filter(\.isReleased).sorted { $0.name < $1.name }
            .map { ReleasedVolume(name: $0.name, nodeAffinity: $0.nodeAffinity, isLocal: $0.isLocal) }
    }

    /// The node labels that restrict where volumes are accessible. They come from CSI drivers, PersistentVolumes and
    /// StorageClasses.
    var topologyLabelKeys: Set<String> {
        let terms = [volumes.values.map(\.nodeAffinity), classes.values.map(\.allowedTopologies)].joined().joined()
        return terms.reduce(into: driverTopologyKeys) { keys, term in
            for requirement in term.matchExpressions { keys.insert(requirement.key) }
        }
    }

    /// The claims bound to a volume.
    func claims(on volume: String) -> [PersistentVolumeClaim] { claims.values.filter { $0.volume == volume } }

    var unboundClaims: [PersistentVolumeClaim] { claims.values.filter { !$0.isBound } }

    /// Describes a claim as the scheduler's volume plugins see it.
    func volume(_ claim: PersistentVolumeClaim) -> Volume {
        if claim.isEphemeral { return replacementVolume(like: claim) }
        var volume = Volume(claim: claim.id, binding: binding(of: claim))
        volume.isForOnePod = claim.accessModes.contains("ReadWriteOncePod")
        volume.isForManyNodes = claim.allowsMultiNodeWrites
        let bound = volumes[claim.volume]
        volume.nodeAffinity =
            bound?.nodeAffinity ?? (claim.isBound ? [] : storageClass(of: claim)?.allowedTopologies ?? [])
        volume.topology = bound?.topology ?? [:]
        volume.isLocal = bound?.isLocal ?? false
        volume.onlyReplica = bound?.onlyReplica
        volume.replicas = bound?.replicas
        volume.driver = bound == nil ? storageClass(of: claim)?.driver : bound?.driver
        // Use the access modes of the PersistentVolume, as the attach/detach controller does. If the volume has none,
        // use those of the claim.
        let modes = bound.map(\.accessModes).flatMap { $0.isEmpty ? nil : $0 } ?? claim.accessModes
        let isAttached = bound?.isNetworkMount != true && volume.driver.map(attaches) != false
        let isExclusive = !modes.isEmpty && modes.isDisjoint(with: ["ReadWriteMany", "ReadOnlyMany"])
        volume.attachesToOneNode = isExclusive && !volume.isLocal && isAttached
        if volume.binding == .waitsForPod { volume.requiredCapacity = requiredCapacity(for: claim) }
        if case .bound = volume.binding {
            // A CSI volume that is being deleted cannot be attached to another node, because the external-attacher
            // refuses it.
            let isLost = bound?.isTerminating == true && volume.driver != nil && isAttached
            volume.deletion = claim.isTerminating ? .claim : isLost ? .volume : nil
            if volume.attachesToOneNode { volume.nodeOfStuckAttachment = nodeOfStuckAttachment(of: claim.volume) }
        }
        return volume
    }

    /// An error during an ordinary move passes before the next node attaches the volume, and does not count.
    private func nodeOfStuckAttachment(of volume: String) -> String? {
        let all = attachments[volume, default: []]
        guard all.contains(where: { $0.isAttached && !$0.hasDetachError }) else { return nil }
        return all.filter(\.hasDetachError).map(\.node).min()
    }

    private func attaches(_ driver: String) -> Bool {
        attachRequiredByDriver[driver] ?? !Self.networkFileSystemDrivers.contains(driver)
    }

    /// These CSI drivers mount volumes without attaching them. The list is used only if the CSIDriver object is
    /// missing.
    static let networkFileSystemDrivers: Set<String> = [
        "nfs.csi.k8s.io", "smb.csi.k8s.io", "efs.csi.aws.com", "file.csi.azure.com", "filestore.csi.storage.gke.io",
    ]

    /// Describes the new volume that a replacement pod gets for an ephemeral claim. The volume can be created in any
    /// topology that the StorageClass allows.
    private func replacementVolume(like claim: PersistentVolumeClaim) -> Volume {
        let storageClass = storageClass(of: claim)
        var volume = Volume(
            claim: claim.id,
            binding: .waitsForPod,
            nodeAffinity: storageClass?.allowedTopologies ?? [],
            driver: volumes[claim.volume].map(\.driver) ?? storageClass?.driver
        )
        volume.requiredCapacity = requiredCapacity(for: claim)
        return volume
    }

    /// Returns whether the claim is bound. An unbound claim keeps new pods Pending.
    ///
    /// A bound claim counts as unbound if its volume is gone. So does a claim that was deleted before binding.
    private func binding(of claim: PersistentVolumeClaim) -> Volume.Binding {
        if claim.isBound {
            let isGone = !volumes.isEmpty && volumes[claim.volume] == nil
            return isGone ? .unbound : .bound(volume: claim.volume)
        }
        if claim.isTerminating { return .unbound }
        return claim.volume.isEmpty && storageClass(of: claim)?.waitsForPod ?? false ? .waitsForPod : .unbound
    }

    func storageClass(of claim: PersistentVolumeClaim) -> StorageClass? {
        guard let name = claim.storageClass else { return classes.values.first(where: \.isDefault) }
        return classes[name]
    }
}
