import ClusterModel
import PlanModel

/// Flags for uncommon properties of a pod that a plan warns about, such as a missing controller. Most pods have no
/// flags, so the checks can skip them quickly.
struct PodTraitsNeedingDrainWarning: OptionSet, Sendable {
    let rawValue: UInt8
    static let bare = PodTraitsNeedingDrainWarning(rawValue: 1)
    static let job = PodTraitsNeedingDrainWarning(rawValue: 2)
    static let doNotEvict = PodTraitsNeedingDrainWarning(rawValue: 4)
    /// Evenkeel does not know whether the controller recreates the pod.
    static let unknownController = PodTraitsNeedingDrainWarning(rawValue: 8)
    /// The replacement pod might be scheduled on a cordoned node. Never set for a bare pod.
    static let toleratesCordon = PodTraitsNeedingDrainWarning(rawValue: 16)
    /// Something in the pod's spec might keep its replacement from starting as planned. See `EvictionRisk`.
    static let evictionRisks = PodTraitsNeedingDrainWarning(rawValue: 32)
    static let emptyDirectory = PodTraitsNeedingDrainWarning(rawValue: 64)
    /// The workload has one replica, which stops before its replacement starts.
    static let singleReplica = PodTraitsNeedingDrainWarning(rawValue: 128)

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
        // Do not flag the pod of a virtual machine. Its emptyDir volumes hold only sockets and similar files, so no
        // data is lost.
        if pod.hasEmptyDir, !pod.isVirtualMachine { insert(.emptyDirectory) }
        let replicas = pod.workload.flatMap { workloads[$0]?.replicas }
        if replicas == 1, !pod.startsFirst { insert(.singleReplica) }
    }
}
