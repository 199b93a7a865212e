import ClusterModel

/// Claims, volumes and storage classes, and what they mean together.
struct StorageObjects: Sendable {
    var claims: [ClaimID: PersistentVolumeClaim] = [:]
    var volumes: [String: PersistentVolume] = [:]
    var classes: [String: StorageClass] = [:]
    /// Labels by which drivers tell where a machine stands.
    var driverTopologyKeys: Set<String> = []
    /// Drivers whose room for new volumes the scheduler minds.
    var capacityReportingDrivers: Set<String> = []
    /// By driver: whether its volumes have to be attached to a node, as its CSIDriver says.
    var attachingDrivers: [String: Bool] = [:]
    /// That room, as far as the source holds it.
    var pools: [PodID: CSIStorageCapacity] = [:]

    var all: [Volume] { claims.values.map(volume) }

    /// Labels of nodes by which drivers, volumes and classes know from where data can be reached.
    var nodeKeys: Set<String> {
        let terms = [volumes.values.map(\.nodeAffinity), classes.values.map(\.allowedTopologies)].joined().joined()
        return terms.reduce(into: driverTopologyKeys) { keys, term in
            for requirement in term.matchExpressions { keys.insert(requirement.key) }
        }
    }

    /// The claims bound to a volume.
    func claims(on volume: String) -> [PersistentVolumeClaim] { claims.values.filter { $0.volume == volume } }

    /// Claims that still wait; whether they wait for a pod depends on their class.
    var pending: [PersistentVolumeClaim] { claims.values.filter { !$0.isBound } }

    /// What the scheduler's volume plugins see in a claim.
    func volume(_ claim: PersistentVolumeClaim) -> Volume {
        if claim.isEphemeral { return replacementVolume(like: claim) }
        var volume = Volume(claim: claim.id, binding: binding(of: claim))
        volume.isForOnePod = claim.accessModes.contains("ReadWriteOncePod")
        volume.isForManyNodes = claim.isForManyNodes
        let bound = volumes[claim.volume]
        volume.nodeAffinity =
            bound?.nodeAffinity ?? (claim.isBound ? [] : storageClass(of: claim)?.allowedTopologies ?? [])
        volume.topology = bound?.topology ?? [:]
        volume.isLocal = bound?.isLocal ?? false
        volume.onlyReplica = bound?.onlyReplica
        volume.replicas = bound?.replicas
        volume.driver = bound == nil ? storageClass(of: claim)?.driver : bound?.driver
        // The attach controller goes by the volume's modes where it has any.
        let modes = bound.map(\.accessModes).flatMap { $0.isEmpty ? nil : $0 } ?? claim.accessModes
        let isAttached = bound?.isShared != true && volume.driver.map(attaches) != false
        let isExclusive = !modes.isEmpty && modes.isDisjoint(with: ["ReadWriteMany", "ReadOnlyMany"])
        volume.attachesToOneNode = isExclusive && !volume.isLocal && isAttached
        if volume.binding == .waitsForPod { volume.requiredCapacity = requiredCapacity(for: claim) }
        if case .bound = volume.binding {
            // The external-attacher refuses a volume that is being deleted.
            let isLost = bound?.isTerminating == true && volume.driver != nil && isAttached
            volume.deletion = claim.isTerminating ? .claim : isLost ? .volume : nil
        }
        return volume
    }

    private func attaches(_ driver: String) -> Bool {
        attachingDrivers[driver] ?? !Self.mountingDrivers.contains(driver)
    }

    /// Drivers that mount over the network and attach nothing, where no CSIDriver tells it.
    static let mountingDrivers: Set<String> = [
        "nfs.csi.k8s.io", "smb.csi.k8s.io", "efs.csi.aws.com", "file.csi.azure.com", "filestore.csi.storage.gke.io",
    ]

    /// What the pod's successor gets in its place, wherever its class makes volumes.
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

    /// A claim whose volume is gone, or that is deleted before it has one, lets no new pod in.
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
