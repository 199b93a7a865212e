package import ClusterModel

extension DataLoss {
    package var rule: Finding.Rule {
        switch self {
        case .emptyDir, .unmounted: .emptyDirectory
        case .hostPath, .deletedClaim: .localData
        case .otherImage: .otherImage
        }
    }

    /// The names by which a waiver gives up this data of the pod.
    package func waiverSubjects(of pod: Pod) -> [String] {
        pod.waiverSubjects + (rule == .emptyDirectory ? [Waiver.allWorkloads] : [])
    }

    /// - Parameter waivers: those that have not expired.
    package func isWaived(for pod: Pod, by waivers: [Waiver]) -> Bool {
        let subjects = waiverSubjects(of: pod)
        return waivers.contains { $0.rule == rule && subjects.contains($0.subject) }
    }

    /// What the eviction does to `owner`, the pod or its workload.
    package func consequence(for owner: String) -> LocalizableMessage {
        switch self {
        case .emptyDir(let path): "\(owner) will lose the data in \(path), because eviction deletes emptyDir volumes"
        case .unmounted(let path):
            "\(owner) will lose the data in \(path), because the container does not mount a volume there"
        case .deletedClaim(let claim, let deleter):
            """
            \(owner) may lose PVC \(claim), because \(deleter.workload) runs with \(deleter.flag) and deletes the \
            local PVCs of Pending pods
            """
        case .hostPath(let path):
            """
            \(owner) stores data in \(path) on its current node, and may restart on a node that does not have that \
            data
            """
        case .otherImage(let now, let next):
            """
            \(owner) runs image \(now), but its template specifies \(next), so an eviction would start that image on \
            the existing data
            """
        }
    }
}

extension NodeLocalData {
    /// The name by which a waiver of `local-data` gives up this data.
    package var waiverSubject: String {
        switch self {
        case .claim(let claim, _): "\(claim)"
        case .releasedVolume(let name): name
        case .daemonSet(let id), .hostPath(_, let id): "\(id.namespace)/\(id.name)"
        }
    }

    /// What is lost if `node` leaves for good.
    package func consequence(ofRemoving node: String) -> LocalizableMessage {
        switch self {
        case .claim(let claim, let volume):
            """
            the data in PVC \(claim) will be lost when \(node) is removed, because volume \(volume) exists only on \
            that node
            """
        case .releasedVolume(let name):
            "the retained data in PersistentVolume \(name) will be lost when \(node) is removed"
        case .daemonSet(let id): "removing \(node) would destroy the data replicas that \(id) stores there"
        case .hostPath(let path, let id): "the data that \(id) stores in \(path) will be lost when \(node) is removed"
        }
    }
}

extension Waiver {
    /// The subject of a waiver of `empty-directory` for every workload.
    static let allWorkloads = "*"

    /// The waiver that `--delete-emptydir-data` stands for. It lasts 30 days, so that a saved plan can wait for its window.
    package static func deletingEmptyDirData(from now: Instant) -> Waiver {
        let day: Int64 = 86_400_000
        return Waiver(
            rule: .emptyDirectory,
            subject: allWorkloads,
            reason: "--delete-emptydir-data",
            expires: Instant(milliseconds: (now.milliseconds / day + 31) * day)
        )
    }
}
