import ClusterModel

/// Facts that only some pods have, and that a plan reports. A loop over all pods can skip those without a mark.
struct PodMarks: OptionSet, Sendable {
    let rawValue: UInt8
    static let bare = PodMarks(rawValue: 1)
    static let job = PodMarks(rawValue: 2)
    static let veto = PodMarks(rawValue: 4)
    /// Nobody here knows whether its controller makes it again.
    static let unknownController = PodMarks(rawValue: 8)
    /// Its successor may come back to a cordoned node; a pod without a controller has none.
    static let toleratesCordon = PodMarks(rawValue: 16)
    /// It states caveats.
    static let caveats = PodMarks(rawValue: 32)
    static let emptyDirectory = PodMarks(rawValue: 64)
    /// Its workload has one replica, which ends before the next one starts.
    static let single = PodMarks(rawValue: 128)

    init(rawValue: UInt8) { self.rawValue = rawValue }

    init(_ pod: Pod, among workloads: [WorkloadID: Workload]) {
        self = []
        if let owner = pod.owner {
            if owner.kind == "Job" { insert(.job) }
            if !owner.recreatesPods { insert(.unknownController) }
        } else {
            insert(.bare)
        }
        if pod.veto != nil { insert(.veto) }
        if pod.toleratesCordon, pod.owner != nil { insert(.toleratesCordon) }
        if !pod.caveats.isEmpty { insert(.caveats) }
        // Those of a virtual machine hold sockets and the like, and nothing of its own.
        if pod.hasEmptyDir, !pod.isVirtualMachine { insert(.emptyDirectory) }
        let replicas = pod.workload.flatMap { workloads[$0]?.replicas }
        if replicas == 1, !pod.startsFirst { insert(.single) }
    }
}
