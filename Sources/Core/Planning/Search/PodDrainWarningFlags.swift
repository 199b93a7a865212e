import ClusterModel

/// Facts that only some pods have, and that a plan reports. A loop over all pods can skip those without a mark.
struct PodDrainWarningFlags: OptionSet, Sendable {
    let rawValue: UInt8
    static let bare = PodDrainWarningFlags(rawValue: 1)
    static let job = PodDrainWarningFlags(rawValue: 2)
    static let doNotEvict = PodDrainWarningFlags(rawValue: 4)
    /// Nobody here knows whether its controller makes it again.
    static let unknownController = PodDrainWarningFlags(rawValue: 8)
    /// Its successor may come back to a cordoned node; a pod without a controller has none.
    static let toleratesCordon = PodDrainWarningFlags(rawValue: 16)
    /// It states caveats.
    static let evictionRisks = PodDrainWarningFlags(rawValue: 32)
    static let emptyDirectory = PodDrainWarningFlags(rawValue: 64)
    /// Its workload has one replica, which ends before the next one starts.
    static let singleReplica = PodDrainWarningFlags(rawValue: 128)

    init(rawValue: UInt8) { self.rawValue = rawValue }

    init(_ pod: Pod, among workloads: [WorkloadID: Workload]) {
        self = []
        if let owner = pod.owner {
            if owner.kind == "Job" { insert(.job) }
            if !owner.recreatesPods { insert(.unknownController) }
        } else {
            insert(.bare)
        }
        if pod.doNotEvictAnnotation != nil { insert(.doNotEvict) }
        if pod.toleratesCordon, pod.owner != nil { insert(.toleratesCordon) }
        if !pod.evictionRisks.isEmpty { insert(.evictionRisks) }
        // Those of a virtual machine hold sockets and the like, and nothing of its own.
        if pod.hasEmptyDir, !pod.isVirtualMachine { insert(.emptyDirectory) }
        let replicas = pod.workload.flatMap { workloads[$0]?.replicas }
        if replicas == 1, !pod.startsFirst { insert(.singleReplica) }
    }
}
